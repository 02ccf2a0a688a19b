/**
 * The large simulation: a cluster with real clients and all kinds of faults. Begin with {@code SimWorld}.
 * <p>
 * The faults are:
 * <ul>
 *   <li><b>Network:</b> lost, repeated, late and damaged messages; back-pressure; partitions, also one-way; long
 *   distances.</li>
 *   <li><b>Processes:</b> kills, pauses, clean shutdowns, slow commands, commands that throw.</li>
 *   <li><b>Disks:</b> power cuts, failed writes and fsyncs, full and slow disks, flipped bits, misdirected and stale
 *   sectors, missing files.</li>
 *   <li><b>Clocks:</b> drift, jumps of wall clocks, a process that pauses right after it has read the clock.</li>
 *   <li><b>Operators:</b> transfers of leadership, changes of members, snapshots, holding and raising the state machine
 *   version; directories that are lost, swapped, copied or moved ({@code MixUps}).</li>
 *   <li><b>Clients' network:</b> messages in parts, streams that grow or find no room, full and broken connections,
 *   unreachable members, new addresses, lost media drivers.</li>
 *   <li><b>Users:</b> short timeouts, interrupts, cancelled futures, late callbacks, wrong ids in endpoints, long idle
 *   periods; listeners that call the client, close it, or throw; queries that throw; sessions that the state machine
 *   closes.</li>
 *   <li><b>Bursts:</b> in one cluster of three, users send up to 200 commands at once, and most limits are wider.
 *   {@code BlockEvents} counts what happens inside such a block: a repetition, a failed or skipped command, a full
 *   limit, a closed session, a pause, a crash, a torn write, damage, a repair, a truncation, and the position of a
 *   subscriber. {@code Histories} restores to commands inside blocks.</li>
 *   <li><b>Keys and names:</b> servers that repeat, reuse and settle each other's keys; full tables and short
 *   retentions; senders that die, pause and overtake each other; removed names.</li>
 *   <li><b>Other clusters:</b> a second cluster at a removed member's address; an old site that is nearer to a client
 *   than the site that has taken over.</li>
 *   <li><b>Sequences:</b> several faults in a planned order, which are harmful only in combination
 *   ({@code FaultSequences}).</li>
 * </ul>
 * After every event, the simulation checks these rules. The manual's page on contributing lists what it excuses.
 * <ul>
 *   <li><b>Elections:</b> each term has at most one leader, and each node votes at most once in a term. A leader
 *   without a majority steps down.</li>
 *   <li><b>Members:</b> a leader begins no change of members before the previous one is committed.</li>
 *   <li><b>Log:</b> entries with the same index and term are equal on all nodes. A committed entry is durable on a
 *   majority, and every later leader has it. Fencing tokens rise.</li>
 *   <li><b>Durability:</b> a node acknowledges only what it still has after a restart. A node in doubt neither votes
 *   nor acknowledges. An older copy of a directory is in doubt before a member that remembers a later run accepts
 *   it.</li>
 *   <li><b>State machine:</b> all nodes apply the same commands once each, and get the same replies and the same state.
 *   No node applies a command that was rejected.</li>
 *   <li><b>Checks</b> find no difference between equal builds. At the end, all members with checks have verified the
 *   last command.</li>
 *   <li><b>Timers</b> fire once, never early, and at the same index on all nodes.</li>
 *   <li><b>Memory:</b> the streams and long messages of a member's clients stay within its budget. No command is
 *   applied beyond the agreed limit of kept replies, and no timer is set beyond the agreed limit of timers.</li>
 *   <li><b>Calls:</b> a client sends each command exactly as its caller gave it, and returns that command's reply.
 *   A poll holds no lone command, and no other one for longer than the longest gap between two messages.
 *   Every command and every blocking read ends within its timeouts. After an unknown outcome, the client's next read
 *   shows the final result: the command cannot take effect later. A query with a future sees the commands that its
 *   thread has submitted. No client writes to another cluster, or accepts another cluster's answers.</li>
 *   <li><b>Request keys:</b> within the retention by the customer's clock, one command of a key is applied, each
 *   repetition gets its reply, and the answer to {@code settle} stays the same. A full table refuses new keys. A key
 *   that was forgotten or lost is not called never applied, and no copy of a command outlives its session. No client
 *   sees the key of another certificate's name.</li>
 *   <li><b>Named senders:</b> a name's commands are applied once each, in order and without a gap, and none of an
 *   earlier holder. A new holder learns the last number and the missed replies, and no holder confirms a reply that it
 *   has not handled. A name outlives its session, and its replies count against the budget.</li>
 *   <li><b>Locks:</b> no two holders trust the same lock at the same time. Each goes by its own clock, and by what it
 *   was told, also if it does not poll.</li>
 *   <li><b>Subscribers and watches</b> get each message or command once and in order, even when they resume from a
 *   stored position. A mirror gets exactly the calls that the members' state machines have got.</li>
 *   <li><b>The store</b> applies all operations of the branch that a transaction takes, and expires keys in the right
 *   order.</li>
 *   <li><b>Reads</b> show everything that was committed when they began. A stale read may lag by no more than its
 *   caller allowed.</li>
 * </ul>
 */
package io.ukehi.sim.world;
