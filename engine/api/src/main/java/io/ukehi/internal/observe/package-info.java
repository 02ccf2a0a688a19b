/**
 * Lets a replay see the rows of a state machine, and decode its bytes. Also lets a state machine see its upcoming
 * commands, and tells it that it is a copy.
 */
package io.ukehi.internal.observe;
