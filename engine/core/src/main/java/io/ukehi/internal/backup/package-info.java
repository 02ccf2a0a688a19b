/** Writes and verifies the file of a backup, which holds the snapshots of one or several groups. */
package io.ukehi.internal.backup;
