/** {@link io.ukehi.testkit.StateMachineTester} runs a state machine in a plain unit test. */
package io.ukehi.testkit;
