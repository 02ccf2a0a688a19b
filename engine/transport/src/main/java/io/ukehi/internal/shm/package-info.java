/** Names, locks and finds the directories of media drivers in shared memory, and wakes the process that owns one. */
package io.ukehi.internal.shm;
