/** Sends and receives many datagrams with one system call. */
package io.ukehi.internal.aeron.offload;
