/** Reads a log's files without changing them and without the code of recovery, for offline tools and for tests. */
package io.ukehi.internal.inspect;
