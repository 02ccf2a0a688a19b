/** The duty cycle of a node, with its replica and the threads that do its slow work. Begin with {@code NodeAgent}. */
package io.ukehi.internal.node.cycle;
