/** Runs the parts of a client in one duty cycle, and passes events between them. */
package io.ukehi.internal.client.cycle;
