/**
 * The client of a cluster. {@link io.ukehi.client.UkehiClient} finds the leader, sends commands and reports the outcome
 * of each. {@link io.ukehi.client.AsyncClient} does so for many threads, with futures.
 * <p>
 * <b>Addresses.</b> When a leader fails, the new leader announces itself to the client. If the client hears nothing for
 * the keep-alive interval plus its timeout, it searches for the leader itself. If the member at an endpoint has another
 * id than the settings say, the client corrects the id, and it takes missing addresses from the cluster. If this
 * machine's address changes, the client reconnects and keeps its session.
 * <p>
 * <b>The media driver.</b> If the client's driver stops, the client waits for the next one and keeps its session. If
 * the program closes the Aeron client that it has passed in, the Ukehi client closes too. With a driver that a client
 * has started, a call that waits sleeps until the driver receives something. With another driver it waits with the
 * idle strategy, which by default backs off for up to 1 ms.
 * <p>
 * <b>IPC and UDP.</b> A client with an {@code ipc} endpoint also needs a driver for its UDP traffic to the other
 * members. If that is the driver inside its member's process, the client loses it when the member stops.
 * <pre>
 *   the client has                        it uses for UDP        while its member is down
 *   default settings                      one in its own process it goes on
 *   a member with an external driver      that driver            it goes on, on its own driver if that one is down
 *   a fixed port in its response channel  the member's driver    it goes on, on a driver of its own
 *   no place for the files of a driver    the member's driver    it waits
 *   a secured member, and no certificate  the member's driver    it waits
 *   embeddedDriver(false), or an Aeron    that one driver        it goes on only if that driver is external
 * </pre>
 * Several clients can share a fixed port on the member's driver. A client notices at once when the process of such a
 * driver is killed. From another container it needs three seconds, for which the driver shows no sign of life. So leave
 * {@code aeron.timer.interval} of an external driver at one second or less.
 * <p>
 * <b>IPC and the CPU.</b> A member and its IPC clients sleep while they have nothing to do, and wake each other with a
 * datagram on loopback. After a command by IPC, a busy client polls for up to 0.1 ms before it sleeps. In these cases
 * one of the two, or both, poll all the time instead, with pauses of up to a millisecond:
 * <ul>
 *   <li>They do not share a network namespace.</li>
 *   <li>The member has an external driver, several groups, or an idle strategy that polls.</li>
 *   <li>The client uses the member's driver for UDP too.</li>
 * </ul>
 */
package io.ukehi.client;
