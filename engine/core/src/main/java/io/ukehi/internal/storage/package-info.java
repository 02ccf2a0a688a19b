/**
 * The files of a data directory. All file access of a node goes through the port {@link Storage}, so that the simulator
 * can put a faulty disk under the production classes.
 */
package io.ukehi.internal.storage;
