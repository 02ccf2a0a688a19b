/**
 * Assigns keys to nodes or clusters. The consistent hash ring is the same on every machine and in every release.
 */
package io.ukehi.partition;
