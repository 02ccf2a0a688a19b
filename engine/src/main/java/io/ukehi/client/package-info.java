/**
 * The client of a cluster. {@link io.ukehi.client.UkehiClient} finds the leader, sends commands and reports the outcome
 * of each.
 */
package io.ukehi.client;
