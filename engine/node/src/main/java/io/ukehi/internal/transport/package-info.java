/**
 * The network: peers over Aeron UDP, clients over Aeron IPC and UDP. Only this package and the client encode and decode
 * SBE messages. A damaged or foreign message is counted and dropped; it never reaches the consensus algorithm and never
 * causes an exception.
 */
package io.ukehi.internal.transport;
