/** The ordered off-heap map that tables and the key-value store share: its memory, its tree and its snapshots. */
package io.ukehi.internal.table;
