/** Generates load and reports latencies, for {@code ukehi load}, the demo and the benchmarks. */
package io.ukehi.internal.cli.load;
