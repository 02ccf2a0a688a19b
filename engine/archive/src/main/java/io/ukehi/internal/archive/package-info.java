/** Copies a member's committed log and its snapshots into an archive, and reads them from there. */
package io.ukehi.internal.archive;
