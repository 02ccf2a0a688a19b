/** The large simulation: a cluster with real clients and all kinds of faults. Begin with {@code SimWorld}. */
package io.ukehi.sim.world;
