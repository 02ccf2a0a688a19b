/** Runs an archive, a backup or a data directory through a state machine, without a cluster. */
package io.ukehi.replay;
