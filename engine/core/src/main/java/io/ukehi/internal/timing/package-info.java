/** Measures how long commands, fsyncs and duty cycles take, without allocation. */
package io.ukehi.internal.timing;
