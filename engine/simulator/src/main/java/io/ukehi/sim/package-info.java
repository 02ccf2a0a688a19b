/**
 * Runs Ukehi's production classes on simulated clocks, networks and disks. To test a state machine, implement
 * {@link io.ukehi.sim.SimApplication} and call {@link io.ukehi.sim.Simulate#check}. The subpackages are not API.
 */
package io.ukehi.sim;
