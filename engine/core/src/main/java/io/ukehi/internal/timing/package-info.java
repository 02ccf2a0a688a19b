/** Measures how long commands, fsyncs and duty cycles take, and limits the time of a cycle, without allocation. */
package io.ukehi.internal.timing;
