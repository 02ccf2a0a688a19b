/**
 * Compares a member's state with that of the others and with what the log records, and lets a majority decide about
 * commands that throw. {@link io.ukehi.internal.checks.Checks} describes the protocol.
 */
package io.ukehi.internal.checks;
