/** Counts, keeps and prints errors and events for an operator. */
package io.ukehi.internal.events;
