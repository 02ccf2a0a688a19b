/** Serves the program that embeds a node: its commands, queries, futures and clients. */
package io.ukehi.internal.node.embedding;
