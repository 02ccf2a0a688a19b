/** Pools, rings and rates with a fixed limit, and short copies. They have no threads and no clock of their own. */
package io.ukehi.internal.bounded;
