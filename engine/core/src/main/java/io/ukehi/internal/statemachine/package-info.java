/**
 * {@link io.ukehi.internal.statemachine.CommandApplier} applies committed entries to the application's state machine,
 * and {@link io.ukehi.internal.statemachine.Sessions} remembers what clients have sent, so that no command is applied
 * twice.
 */
package io.ukehi.internal.statemachine;
