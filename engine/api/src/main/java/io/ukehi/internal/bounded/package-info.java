/**
 * Pools, rings and rates with a fixed limit, and short copies. They have no threads and no clock of their own.
 * {@code Memory} has the unchecked accesses to rows, request keys and runs.
 */
package io.ukehi.internal.bounded;
