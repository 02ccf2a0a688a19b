/**
 * The write-ahead log of a running node: appending, reading, durability, recovery and repair of its segments. Also the
 * small durable records beside it: term and vote, owner, cluster, doubt, and others, each in its own file.
 */
package io.ukehi.internal.log;
