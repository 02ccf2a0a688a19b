/** Applies the entries of a recording to a state machine, as a member would. */
package io.ukehi.internal.replay;
