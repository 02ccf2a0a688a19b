/**
 * What a client receives from the cluster's state machine without asking: messages to its session, and the messages of
 * topics that it has subscribed to.
 */
package io.ukehi.push;
