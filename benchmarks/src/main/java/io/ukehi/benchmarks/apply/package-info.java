/** The state machines and commands of {@code ukehi bench apply}. They use only the API of 0.5.0. */
package io.ukehi.benchmarks.apply;
