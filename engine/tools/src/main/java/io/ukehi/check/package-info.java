/** Checks a history of calls for linearizability. */
package io.ukehi.check;
