/** Creates the threads of nodes and clients, lets them sleep and wake each other, and rehearses code in spare time. */
package io.ukehi.internal.thread;
