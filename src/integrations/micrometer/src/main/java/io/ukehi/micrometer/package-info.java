/** Passes the metrics of a node to Micrometer. */
package io.ukehi.micrometer;
