/** The matching engine of {@code ukehi bench compare}, and the orders that a client sends to it. */
package io.ukehi.benchmarks.book;
