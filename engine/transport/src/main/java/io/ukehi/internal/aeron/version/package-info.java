/** Checks Aeron's version, and holds all reflection on its internals. */
package io.ukehi.internal.aeron.version;
