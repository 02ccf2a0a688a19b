/** Turns the duty cycle into calls that wait, and into futures. */
package io.ukehi.internal.client.calls;
