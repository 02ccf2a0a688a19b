/** What all parts of the client share: settings, result codes, counters and the listeners of a poll. */
package io.ukehi.internal.client;
