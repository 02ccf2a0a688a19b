/** Gives a node or a relay its media driver: its own, that of several groups, or an external one. */
package io.ukehi.internal.aeron.member;
