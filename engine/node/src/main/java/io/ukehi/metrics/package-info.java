/** The metrics of a node as plain values, for any monitoring library. */
package io.ukehi.metrics;
