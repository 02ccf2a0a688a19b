/** What applications implement: {@link io.ukehi.statemachine.StateMachine}, and the types that it works with. */
package io.ukehi.statemachine;
