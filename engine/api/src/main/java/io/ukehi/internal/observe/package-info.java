/** Lets a replay see the rows of a state machine, and decode its bytes. */
package io.ukehi.internal.observe;
