/** Each subpackage has one small simulation of a single topic, and uses none of the others. */
package io.ukehi.sim.scenario;
