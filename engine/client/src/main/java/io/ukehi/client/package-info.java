/**
 * The client of a cluster. {@link io.ukehi.client.UkehiClient} finds the leader, sends commands and reports the outcome
 * of each. {@link io.ukehi.client.AsyncClient} does so for many threads, with futures.
 */
package io.ukehi.client;
