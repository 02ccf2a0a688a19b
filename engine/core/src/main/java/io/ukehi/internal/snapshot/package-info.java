/**
 * Writes, receives, verifies, keeps and removes snapshots on the disk. internals/formats.md describes the files. All
 * file access uses the port {@link io.ukehi.internal.storage.Storage}. Slow work is a {@link SnapshotJob} for a helper
 * thread, so that the duty cycle never waits for the disk.
 */
package io.ukehi.internal.snapshot;
