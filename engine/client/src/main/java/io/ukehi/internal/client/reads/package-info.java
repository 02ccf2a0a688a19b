/** Makes the requests that need no session: queries, subscriptions and an operator's requests. */
package io.ukehi.internal.client.reads;
