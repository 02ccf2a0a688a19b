/** Creates the threads of nodes and clients, and lets them sleep and wake each other. */
package io.ukehi.internal.thread;
