<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between the nodes of a cluster. The fields of a block follow one another without gaps, after 8 bytes of header.

  Every block begins with the same five fields, so that one check refuses a message that is damaged, from another cluster or
  for another node. `checksum` is a CRC32C over the whole message, header included, without the four bytes of the checksum
  itself. In Append, RepairReply, SnapshotOffer and SnapshotChunk it ends with the block, because the data after the block
  has its own checksums.

  All nodes must have the same version of this schema; raise it once in each release that changes a schema. So that a node can
  name a peer of another version, these parts are frozen: the header, the template id of Introduction, its first five fields, and that the sender's
  address fills the rest of an Introduction after its block.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.ukehi.codecs.peer" id="1" version="257"
                   description="Messages between the nodes of a cluster" byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Identifies the message and its schema">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
        <type name="Checksum" primitiveType="int32" description="CRC32C, as a signed 32-bit value"/>
        <type name="NodeId" primitiveType="int32" description="Member id, 1 or greater"/>
        <type name="GroupId" primitiveType="int32" description="Raft group within the cluster"/>
        <type name="ClusterId" primitiveType="int64" description="Cluster id from the settings (ukehi.cluster.id)"/>
        <type name="Identity" primitiveType="int64" description="Identity of the cluster, chosen at random by its first leader; 0 if the sender knows none"/>
        <type name="RunId" primitiveType="int64" description="Run id, which a node chooses at random at each start; never 0"/>
        <type name="Term" primitiveType="int64" description="Raft term, 0 to 2^32 - 1"/>
        <type name="Index" primitiveType="int64" description="Log index; 0 for no entry"/>
        <enum name="VoteKind" encodingType="uint8" description="Kind of a vote">
            <validValue name="PRE_VOTE" description="Asks whether the voter would vote for the candidate; the answer binds nobody (Raft thesis, 9.6)">0</validValue>
            <validValue name="VOTE" description="A real vote (Raft paper, 5.2)">1</validValue>
            <validValue name="VOTE_FORCED" description="The leader itself asked for the election, so voters need not wait until the leader is silent">2</validValue>
        </enum>
        <enum name="Flag" encodingType="uint8">
            <validValue name="NO">0</validValue>
            <validValue name="YES">1</validValue>
        </enum>
        <enum name="AckKind" encodingType="uint8" description="Kind of an acknowledgement">
            <validValue name="ACCEPTED" description="The log matches the leader's up to matchIndex, and is durable up to there">0</validValue>
            <validValue name="REJECTED" description="The log lacks the entry that precedes the entries of the Append with this sequence">1</validValue>
            <validValue name="STALE_TERM" description="The leader's term is over; the field term has the follower's higher term">2</validValue>
            <validValue name="FORKED" description="At conflictIndex, the follower has committed a different entry than the leader has">3</validValue>
        </enum>
        <enum name="SnapshotStatusKind" encodingType="uint8" description="State of a snapshot at the follower">
            <validValue name="RECEIVING" description="The follower wants the chunks, starting with the number in the field chunk">0</validValue>
            <validValue name="LOST" description="The chunk in the field chunk is missing, but later ones have arrived; the leader must send again from there">1</validValue>
            <validValue name="BUSY" description="The follower cannot accept chunks now; the leader waits for RECEIVING">2</validValue>
            <validValue name="INSTALLED" description="The follower has everything that the snapshot contains">3</validValue>
        </enum>
    </types>

    <sbe:message name="VoteRequest" id="1" description="A candidate asks for a vote">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The term in which the candidate stands, or in a pre-vote would stand"/>
        <field name="lastLogIndex" id="7" type="Index" description="Last entry in the candidate's log"/>
        <field name="lastLogTerm" id="8" type="Term" description="Term of that entry"/>
        <field name="kind" id="9" type="VoteKind"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="VoteReply" id="2" description="The answer to a VoteRequest">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The voter's own term"/>
        <field name="requestTerm" id="7" type="Term" description="Term of the request"/>
        <field name="kind" id="8" type="VoteKind" description="Kind of the request"/>
        <field name="granted" id="9" type="Flag"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="Append" id="3" description="Entries of the leader's log; their frames follow the block as they are on its disk">
        <field name="checksum" id="1" type="Checksum" description="Covers header and block only"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The leader's term"/>
        <field name="sequence" id="7" type="int64" description="Number of this Append to this peer; it rises by one with each"/>
        <field name="prevIndex" id="8" type="Index" description="Index before the first entry; 0 at the start of the log"/>
        <field name="prevTerm" id="9" type="Term" description="Term of that entry"/>
        <field name="commitIndex" id="10" type="Index" description="The leader's commit index"/>
        <field name="framesLength" id="11" type="int32" description="Length in bytes of the frames, which fill the rest of the message. With 0, the leader only probes whether the logs match"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="Ack" id="4" description="A follower acknowledges entries, or refuses an Append">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The follower's term"/>
        <field name="sequence" id="7" type="int64" description="Sequence of the highest Append received from this leader, or of the refused Append"/>
        <field name="heartbeatSequence" id="8" type="int64" description="Sequence of the highest Heartbeat received in this term"/>
        <field name="runId" id="9" type="int64" description="Run id of the follower, chosen at random at each start. When it changes, the leader forgets the follower's progress. It is unrelated to ukehi.cluster.incarnation"/>
        <field name="matchIndex" id="10" type="Index" description="ACCEPTED: last entry that matches the leader's and is durable; 0 for none, -1 from a follower in doubt"/>
        <field name="lastIndex" id="11" type="Index" description="Last index in the follower's log, durable or not; only a hint for the leader"/>
        <field name="conflictIndex" id="12" type="Index" description="REJECTED: the index at which the leader should next look for a match"/>
        <field name="conflictTerm" id="13" type="Term" description="REJECTED: term of the follower's entry at prevIndex; -1 if it has none there"/>
        <field name="appliedIndex" id="15" type="Index" description="Last entry that the follower has applied"/>
        <field name="pace" id="16" type="int32" description="Entries that the follower can apply in a second; 0 while it cannot apply those that it lacks"/>
        <field name="kind" id="14" type="AckKind"/>
        <field name="hasSubscribers" id="17" type="Flag" description="Whether clients follow the log at this member. The leader then tells it of each commit at once"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="Heartbeat" id="5" description="The leader shows that it is alive">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term"/>
        <field name="sequence" id="7" type="int64" description="Number of the round in this term, from 1"/>
        <field name="commitIndex" id="8" type="Index" description="The leader's commit index"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="TimeoutNow" id="6" description="The leader asks the receiver to stand for election at once (Raft thesis, 3.10)">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="ReadIndexRequest" id="7" description="A follower asks its leader up to which index it must apply the log before it may answer a read (Raft thesis, 6.4)">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The follower's term; a leader of another term does not answer"/>
        <field name="requestId" id="7" type="int64" description="1 or greater, and rising; the follower never reuses an id within one run"/>
        <field name="runId" id="8" type="int64" description="Run id of the follower, as in Ack"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="ReadIndexReply" id="8" description="The answer to a ReadIndexRequest. The leader sends it once a majority has answered a heartbeat that was sent after the request arrived">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term"/>
        <field name="requestId" id="7" type="int64" description="Copied from the request"/>
        <field name="runId" id="8" type="int64" description="Copied from the request"/>
        <field name="index" id="9" type="Index" description="The leader's commit index after the request"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="RepairRequest" id="9" description="Asks a peer for committed entries. If the peer is the leader, it also asks how far the leader's log reaches">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The sender's term"/>
        <field name="runId" id="7" type="int64" description="Run id of the sender, as in Ack"/>
        <field name="fromIndex" id="8" type="Index" description="First entry wanted. A member in doubt sends 0, because it only asks how far the leader's log reaches"/>
        <field name="toIndex" id="9" type="Index" description="Last entry wanted"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="RepairReply" id="10" description="The answer to a RepairRequest; frames follow the block">
        <field name="checksum" id="1" type="Checksum" description="Covers header and block only"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The sender's term"/>
        <field name="runId" id="7" type="int64" description="Copied from the request. It proves to a member in doubt that the leader answered after the member lost its entries"/>
        <field name="leaderLastIndex" id="8" type="Index" description="Last entry in the sender's log if it leads in this term; otherwise -1"/>
        <field name="framesLength" id="9" type="int32" description="Bytes of frames; 0 if the sender does not have the entries, or does not know that they are committed"/>
        <field name="reserved" id="10" type="int32" description="Zero; keeps the frames aligned to 8 bytes"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="SnapshotOffer" id="11" description="A leader offers a snapshot to a follower that needs entries which the log no longer has; the manifest follows the block">
        <field name="checksum" id="1" type="Checksum" description="Covers header and block only"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The leader's term"/>
        <field name="attempt" id="7" type="int64" description="Number of the offer since this member became leader; chunks and statuses repeat it"/>
        <field name="length" id="8" type="int32" description="Length of the manifest in bytes"/>
        <field name="reserved" id="9" type="int32" description="Zero"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="SnapshotChunk" id="12" description="A chunk of the offered snapshot follows the block, without the unused bytes after its payload">
        <field name="checksum" id="1" type="Checksum" description="Covers header and block only"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The leader's term"/>
        <field name="attempt" id="7" type="int64" description="Number of the offer"/>
        <field name="chunk" id="8" type="int32" description="Number of the chunk, from 0"/>
        <field name="length" id="9" type="int32" description="Length of the chunk in bytes"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="SnapshotStatus" id="13" description="A follower reports its progress with a snapshot">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The follower's term"/>
        <field name="attempt" id="7" type="int64" description="Number of the offer; the leader ignores statuses of earlier offers"/>
        <field name="index" id="8" type="Index" description="Log index of the snapshot"/>
        <field name="chunk" id="9" type="int32" description="The chunk that the follower wants next; it has all earlier ones"/>
        <field name="chunkLimit" id="10" type="int32" description="First chunk for which the follower has no room yet"/>
        <field name="kind" id="11" type="SnapshotStatusKind"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="SnapshotDigest" id="14" description="A member reports the digest of its state, so that members notice different states">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The sender's term"/>
        <field name="index" id="7" type="Index" description="Log index of the snapshot"/>
        <field name="digest" id="8" type="int64" description="Digest of the state, or of the snapshot's content if the state machine has no digest"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="Introduction" id="15" description="A node introduces itself to a peer, which may not know it as a member. The node's address for peers follows the block, as HOST:PORT in ASCII">
        <field name="checksum" id="1" type="Checksum" description="Covers the whole message"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="logId" id="6" type="int64" description="Id of the sender's log, chosen at random when its data directory was created; never 0"/>
        <field name="length" id="7" type="int32" description="Length of the address in bytes, 1 to 262"/>
        <field name="priority" id="8" type="int32" description="The sender's priority for leadership, 0 or more; a leader hands over to a member with a higher priority"/>
        <field name="runNumber" id="9" type="int64" description="Number of starts on the sender's data directory, this one included"/>
        <field name="knownRunId" id="10" type="RunId" description="The receiver's latest run id that the sender knows; 0 for none"/>
        <field name="knownRunNumber" id="11" type="int64" description="The runNumber of that run"/>
        <field name="settledRunId" id="20" type="RunId" description="One of the sender's own run ids, which the receiver may know as the latest. The sender states that this run used its data directory, or that it is in doubt about everything after that run"/>
        <field name="count" id="17" type="int64" description="Number of Introductions that the sender has sent to the receiver in this run, this one included"/>
        <field name="heardCount" id="18" type="int64" description="Highest count that the sender has received from the run knownRunId of the receiver"/>
        <field name="epochNs" id="12" type="int64" description="The sender's wall clock, in nanoseconds since the epoch"/>
        <field name="clusterTimeNs" id="19" type="int64" description="The time that the sender would write into an entry, in nanoseconds since the epoch; 0 if it knows none"/>
        <field name="clusterTimeTerm" id="21" type="Term" description="Term of the leader from which clusterTimeNs comes; 0 if the sender only counts on from an old entry"/>
        <field name="membersDigest" id="13" type="int64" description="Digest of the member ids in the sender's settings; 0 if the sender's log names the members"/>
        <field name="clientPort" id="14" type="int32" description="The sender's port for clients; 0 if it has none"/>
        <field name="stateCapacity" id="22" type="int64" description="Bytes of state for which the sender has memory; 2^63 - 1 for no limit"/>
        <field name="maxCommandLength" id="23" type="int32" description="Longest command that the sender accepts, in bytes"/>
        <field name="rulesVersion" id="25" type="int32" description="Highest state machine version that the sender supports, 0 or more"/>
        <field name="isDiskFull" id="24" type="Flag" description="YES: the sender's disk has no room for entries"/>
        <field name="isNew" id="15" type="Flag" description="YES: the sender's data directory is new and its log empty"/>
        <field name="isClaimed" id="16" type="Flag" description="YES: two nodes use the receiver's member id, and the address in this message is that of the other node"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
        <field name="term" id="26" type="Term" description="The sender's term"/>
        <field name="lastLogIndex" id="27" type="Index" description="Last entry in the sender's log"/>
        <field name="lastLogTerm" id="28" type="Term" description="Term of that entry"/>
        <field name="sentNs" id="32" type="int64" description="The sender's monotonic clock"/>
        <field name="echoNs" id="33" type="int64" description="The last sentNs that the sender got from the receiver, plus the time since it arrived; 0 for none"/>
        <field name="isDoubtful" id="31" type="Flag" description="YES: the sender may have lost entries"/>
        <field name="isLogShort" id="29" type="Flag" description="YES: the receiver's run knownRunId began without committed entries that its previous run had acknowledged"/>
        <field name="isDiskSlow" id="30" type="Flag" description="YES: the sender's disk is slow, so it should not lead"/>
        <field name="timerCapacity" id="34" type="int32" description="Pending timers for which the sender has memory; 2^31 - 1 for no limit"/>
        <field name="replyCapacity" id="35" type="int64" description="Bytes of kept replies for which the sender has memory; 2^63 - 1 for no limit"/>
        <field name="keyCapacity" id="36" type="int64" description="Bytes of request keys for which the sender has memory"/>
        <field name="keyRetentionNs" id="37" type="int64" description="How long the sender wants request keys to be kept, in nanoseconds"/>
        <field name="lowestRulesVersion" id="38" type="int32" description="Lowest state machine version that the sender runs, from 0 to rulesVersion"/>
        <field name="isOccupied" id="39" type="Flag" description="YES: the sender writes a long snapshot or catches up, so the others should write none"/>
        <field name="limitCauses" id="40" type="uint8" description="What sets the sender's capacities for state, timers, replies and keys, in two bits each from the lowest on: 0 its memory, 1 its disk, 2 a setting"/>
        <field name="isCopy" id="102" type="Flag" description="YES: the sender's data directory is known to be a copy, and the sender has not learned the cluster's term yet"/>
    </sbe:message>

    <sbe:message name="CheckReport" id="16" description="A member tells the others about its state. The 176 bytes of its digests at the last check follow the block, and then the failure at which it waits, if any. Both have the layout of their log entries">
        <field name="checksum" id="1" type="Checksum" description="Covers the whole message"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The sender's term"/>
        <field name="commitIndex" id="7" type="Index" description="The sender has followed each failure that the log records up to this index"/>
        <field name="wantedIndex" id="8" type="Index" description="The sender waits for the result of a check at this index or a later one"/>
        <field name="length" id="9" type="int32" description="Bytes that follow the block"/>
        <field name="reserved" id="10" type="int32" description="Zero"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>

    <sbe:message name="DigestTrail" id="17" description="Two members search for the entry at which their states have parted. 129 digests of 4 bytes follow the block, for evenly spaced indexes">
        <field name="checksum" id="1" type="Checksum" description="Covers the whole message"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="fromId" id="4" type="NodeId"/>
        <field name="toId" id="5" type="NodeId"/>
        <field name="term" id="6" type="Term" description="The sender's term"/>
        <field name="fromIndex" id="7" type="Index" description="Index of the first digest"/>
        <field name="toIndex" id="8" type="Index" description="Index of the last digest"/>
        <field name="length" id="9" type="int32" description="Bytes that follow the block"/>
        <field name="reserved" id="10" type="int32" description="Zero"/>
        <field name="identity" id="100" type="Identity"/>
        <field name="senderRunId" id="101" type="RunId"/>
    </sbe:message>
</sbe:messageSchema>
