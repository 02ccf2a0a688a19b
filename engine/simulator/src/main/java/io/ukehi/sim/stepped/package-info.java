/** A cluster whose time passes in equal steps, the final check of a run, and state machines for such clusters. */
package io.ukehi.sim.stepped;
