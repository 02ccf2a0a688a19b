/** Prints errors and events for an operator, one line each. */
package io.ukehi.internal.events;
