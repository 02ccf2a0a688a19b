/** Declares what a member tells a log subscriber that mirrors its state machine, beyond the SBE schema. */
package io.ukehi.internal.mirror;
