/**
 * The built-in key-value store: a replicated state machine with ordered keys, the codec of its commands and replies,
 * and its typed client.
 */
package io.ukehi.kv;
