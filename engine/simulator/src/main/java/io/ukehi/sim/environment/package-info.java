/** What any simulation may use: clocks, the event queue, settings of storage, and wrappers of state machines. */
package io.ukehi.sim.environment;
