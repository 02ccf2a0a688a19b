/** Checks the directories of Aeron Cluster's members, for the bridge and its commands. */
package io.ukehi.internal.bridge;
