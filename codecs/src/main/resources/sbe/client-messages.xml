<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between clients and nodes.

  Every block but that of Handover begins with the same fields. `checksum` is a CRC32C over the whole message, header
  and variable data included, without the four bytes of the checksum itself.

  A client and a node must have the same version of this schema; raise it once in each release that changes a schema. So
  that each can name the other's version, these parts are frozen:
  - the header, and the fields `checksum`, `groupId` and `clusterId`;
  - the template ids of Connect, ConnectReply, StatusRequest and StatusReply, and their fields up to `correlationId`;
  - all fields of Connect and StatusRequest, and that `responseChannel` follows their block. Only new fields may be appended.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.ukehi.codecs.client" id="2" version="10"
                   description="Messages between clients and nodes" byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Identifies the message and its schema">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
        <composite name="varAscii" description="ASCII text with its length in bytes">
            <type name="length" primitiveType="uint32" maxValue="65535"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
        </composite>
        <composite name="varUtf8" description="UTF-8 text with its length in bytes">
            <type name="length" primitiveType="uint32" maxValue="65535"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
        </composite>
        <type name="Checksum" primitiveType="int32" description="CRC32C, as a signed 32-bit value"/>
        <type name="NodeId" primitiveType="int32" description="Member id, 1 or greater; -1 if unknown"/>
        <type name="GroupId" primitiveType="int32" description="Raft group within the cluster"/>
        <type name="ClusterId" primitiveType="int64" description="Cluster id from the settings (ukehi.cluster.id)"/>
        <type name="History" primitiveType="int64" description="Names the entries of a log, as in a reader's position: the cluster's identity, XOR the id of the log's newest branch if it has one. 0 if it is not known, as at a node that has yet to apply an entry of its term"/>
        <type name="Parent" primitiveType="int64" description="Identity of the cluster from which a restore or a recovery of the quorum has made this node's data directory; otherwise 0"/>
        <type name="Identity" primitiveType="int64" presence="optional" nullValue="0" description="Identity of the cluster, chosen at random when the cluster begins, and never 0. The field is 0 if no cluster has begun on this node"/>
        <type name="ClientId" primitiveType="int64" description="Chosen at random by the client for each session. It identifies the client at every node. Without security, anybody who knows it can act as that client"/>
        <type name="EndpointCount" primitiveType="int32" presence="optional" nullValue="0" description="Number of members whose addresses the client has; 0 if it has only guessed their addresses"/>
        <type name="Timeout" primitiveType="int64" presence="optional" nullValue="0" description="Nanoseconds; 0 for none"/>
        <type name="GroupCount" primitiveType="int32" presence="optional" nullValue="0" description="Number of groups in each member"/>
        <type name="Flag" primitiveType="uint8" presence="optional" nullValue="0" description="1 for yes; 0 for no"/>
        <type name="RulesVersion" primitiveType="int32" presence="optional" nullValue="-1" description="A state machine version; -1 for none"/>
        <type name="Size" primitiveType="int64" presence="optional" nullValue="-1" description="Bytes as the state machine counts them; -1 for none"/>
        <type name="Time" primitiveType="int64" presence="optional" nullValue="0" description="Nanoseconds since the epoch; 0 for none"/>
        <type name="CorrelationId" primitiveType="int64" description="Chosen by the client, and higher for each request; the answer repeats it"/>
        <enum name="ConnectCode" encodingType="uint8" description="Answer to a Connect">
            <validValue name="OK" description="The client is connected, and this node is the leader">0</validValue>
            <validValue name="REDIRECT" description="Another node leads; leaderId names it if it is known">1</validValue>
            <validValue name="RECOVERING" description="The node is replaying its log, and does not take part in the cluster yet">2</validValue>
            <validValue name="SESSION_LIMIT" description="The node has reached its limit of clients">3</validValue>
            <validValue name="NOT_BEGUN" description="No cluster has begun on this node, and the client names more members than would begin one here. Sent only to clients that give an endpointCount">4</validValue>
            <validValue name="OTHER_VERSION" description="The Connect or StatusRequest had another version than this answer. The client is not connected">5</validValue>
        </enum>
        <enum name="ReplyCode" encodingType="uint8" description="How a command ended">
            <validValue name="COMMITTED" description="Committed and applied; the reply of the state machine follows">0</validValue>
            <validValue name="REJECTED_NOT_LEADER" description="Not applied: this node does not lead">1</validValue>
            <validValue name="REJECTED_BACK_PRESSURED" description="Not applied: a queue is full, or the session has reached a limit; try again">2</validValue>
            <validValue name="REJECTED_TOO_LARGE" description="Not applied: the command is longer than the configured maximum">3</validValue>
            <validValue name="REJECTED_RECOVERING" description="Not applied: the node is replaying its log">4</validValue>
            <validValue name="REJECTED_SUPERSEDED" description="Not applied: another leader's entry was committed in its place">5</validValue>
            <validValue name="REJECTED_STORAGE" description="Not applied: the node's disk accepts no writes">6</validValue>
            <validValue name="REJECTED_NO_SESSION" description="Never sent, because a node cannot answer a client that is not connected">7</validValue>
            <validValue name="REJECTED_OUT_OF_ORDER" description="Not applied: an earlier command of the session is missing; send that first">8</validValue>
            <validValue name="SESSION_LOST" description="The session has ended. Unanswered commands may have been applied">9</validValue>
            <validValue name="REPEATED" description="An earlier command with this request key was applied; its index, token and reply follow">10</validValue>
            <validValue name="REJECTED_KEY_REUSED" description="Not applied: an earlier command with this request key had other bytes">11</validValue>
            <validValue name="REJECTED_KEY_BARRED" description="Not applied: no command with this request key was ever applied, and the key is settled">12</validValue>
            <validValue name="REJECTED_KEY_FORGOTTEN" description="Not applied: this request key is settled, and the cluster cannot tell whether an earlier command with it was applied">13</validValue>
            <validValue name="REJECTED_KEYS_FULL" description="Not applied: the table of request keys has no room for a new key">14</validValue>
            <validValue name="REJECTED_NUMBER_USED" description="Not applied: the number is not above the last number that was applied for this sender">15</validValue>
            <validValue name="REJECTED_UNSUPPORTED" description="Never sent">16</validValue>
            <validValue name="COMMITTED_WITH_NUMBER" description="As COMMITTED, for a named sender: the command's number, an int64 that is 0 if it had none, comes before the state machine's bytes and counts in the length. A client reports it as COMMITTED">17</validValue>
            <validValue name="FAILED" description="The command has changed nothing and never will: the state machine has thrown and undone it, or an operator has passed over it. The index is that of its entry. For a named sender the command's number follows, an int64 that is 0 if it had none">18</validValue>
        </enum>
        <enum name="CommandKind" encodingType="uint8" description="What a CommandRecord asks for. A client may send other kinds than PLAIN only after a ConnectReply has said that keys and names are AVAILABLE">
            <validValue name="PLAIN" description="A command; the user's bytes follow">0</validValue>
            <validValue name="KEYED" description="A command with a request key; a KeyedCommandEntry follows">1</validValue>
            <validValue name="SETTLE" description="The final outcome of a request key; a SettleEntry follows">2</validValue>
            <validValue name="NUMBERED" description="A numbered command of a named sender; a NumberedCommandEntry follows">3</validValue>
            <validValue name="REMOVE_SENDER" description="Removes the sender whose name follows in ASCII. The reply is one byte, a SenderCode">4</validValue>
            <validValue name="NEXT_NUMBER" description="A command of a named sender whose number is one above the highest earlier number of that name; the user's bytes follow">5</validValue>
        </enum>
        <enum name="Availability" encodingType="uint8" description="Whether a cluster takes request keys and named senders">
            <validValue name="PENDING" description="Not yet: the leader has not heard every member, or the entry with the members' agreement is not applied">0</validValue>
            <validValue name="AVAILABLE" description="Yes, from now on">1</validValue>
        </enum>
        <enum name="SenderCode" encodingType="uint8" description="How a request for a sender's name ended">
            <validValue name="OK" description="The name is taken, or removed">0</validValue>
            <validValue name="HELD" description="Another holder than the expected one has the name. For a removal: the holder still has a session">1</validValue>
            <validValue name="NO_SUCH_NAME" description="There is no such name, although a holder was expected">2</validValue>
            <validValue name="FORBIDDEN" description="The name belongs to another certificate's name. For a removal: the session lacks the role admin">3</validValue>
            <validValue name="TOO_MANY" description="There is no room for another name">4</validValue>
            <validValue name="SESSION_ENDED" description="The client's session has lost the name. The client must ask again with another client id">5</validValue>
        </enum>
        <enum name="Consistency" encodingType="uint8" description="Which commits the answer to a query must include">
            <validValue name="LINEARIZABLE" description="Everything that was committed before the query. The leader answers, after a majority has confirmed that it still leads">0</validValue>
            <validValue name="LEASE" description="The same as LINEARIZABLE, but the leader answers at once while it holds a lease. Without a lease it treats the query as LINEARIZABLE">1</validValue>
            <validValue name="FOLLOWER" description="The same as LINEARIZABLE, but any node may answer, after it has asked the leader for the commit index">2</validValue>
            <validValue name="STALE" description="Everything that was committed more than maxLagNs ago. Any node may answer">3</validValue>
        </enum>
        <enum name="QueryCode" encodingType="uint8" description="How a query ended. A query never changes the state">
            <validValue name="ANSWERED" description="The answer of the state machine follows">0</validValue>
            <validValue name="REJECTED_NOT_LEADER" description="Another node leads; leaderId names it if it is known">1</validValue>
            <validValue name="REJECTED_NO_LEADER" description="This node knows no leader, or the leader changed before it answered">2</validValue>
            <validValue name="REJECTED_BACK_PRESSURED" description="Too many queries are waiting; try again">3</validValue>
            <validValue name="REJECTED_TOO_LARGE" description="The query is too long">4</validValue>
            <validValue name="REJECTED_RECOVERING" description="The node is replaying its log">5</validValue>
            <validValue name="REJECTED_TOO_STALE" description="The node does not know whether its state is new enough">6</validValue>
            <validValue name="REJECTED_UNSUPPORTED" description="The state machine answers no queries">7</validValue>
            <validValue name="REJECTED_STATES_DIFFER" description="The members' states differ, and no majority has the same state; an operator must decide which is right">8</validValue>
            <validValue name="FAILED" description="The state machine threw an exception, whose class and message follow in UTF-8. Do not ask another member">9</validValue>
        </enum>
        <enum name="AdminOperation" encodingType="uint8" description="An operator's requests">
            <validValue name="TRANSFER_LEADERSHIP" description="To the leader: hand leadership to the target">0</validValue>
            <validValue name="STEP_DOWN" description="To the leader: give up leadership, and let another member be elected">1</validValue>
            <validValue name="TAKE_SNAPSHOT" description="To any member: take a snapshot soon">2</validValue>
            <validValue name="ADD_MEMBER" description="To the leader: make the node in the field member a voter, or change a voter's address">3</validValue>
            <validValue name="ADD_LEARNER" description="To the leader: make the node in the field member a learner, even if it is a voter now, or change a learner's address">4</validValue>
            <validValue name="REMOVE_MEMBER" description="To the leader: remove the target from the members">5</validValue>
            <validValue name="REPLACE_MEMBER" description="To the leader: replace the target by the node in the field member">6</validValue>
            <validValue name="PROMOTE_MEMBER" description="To the leader: promote the target from learner to voter">7</validValue>
            <validValue name="LIST_MEMBERS" description="To any member: list the members that it knows">8</validValue>
            <validValue name="LIST_SENDERS" description="To the leader: list the named senders whose names sort after the text in the field member">9</validValue>
            <validValue name="HOLD_RULES_VERSION" description="To the leader: keep the state machine version from rising by itself">10</validValue>
            <validValue name="RAISE_RULES_VERSION" description="To the leader: raise the state machine version to the number in the field targetId, or with -1 to the highest that all members know">11</validValue>
            <validValue name="RELEASE_RULES_VERSION" description="To the leader: let the state machine version rise by itself again">12</validValue>
        </enum>
        <enum name="AdminCode" encodingType="uint8" description="Result of an operator's request">
            <validValue name="STARTED" description="The operation has begun. The node's status shows when it is complete">0</validValue>
            <validValue name="NOT_LEADER" description="Another node leads; leaderId names it if it is known">1</validValue>
            <validValue name="NO_SUCH_MEMBER" description="The target is not a member, or there is no suitable voter">2</validValue>
            <validValue name="BUSY" description="A transfer of leadership is in progress">3</validValue>
            <validValue name="RECOVERING" description="The node is replaying its log">4</validValue>
            <validValue name="UNSUPPORTED" description="The member does not support this operation">5</validValue>
            <validValue name="DONE" description="The operation is complete. For a change of the members, that means that the change is committed">6</validValue>
            <validValue name="IN_PROGRESS" description="Another change of the members may be in progress">7</validValue>
            <validValue name="WOULD_LOSE_QUORUM" description="Too few of the new voters answer, or too many may have lost entries. The voters have not changed">8</validValue>
            <validValue name="NOT_CAUGHT_UP" description="The new voter was silent or did not catch up, and stays a learner. Or the target of a transfer is silent, or has too much to apply">9</validValue>
            <validValue name="INVALID" description="The request is wrong; the text says why">10</validValue>
            <validValue name="STOPPED" description="The node stopped before the result was known">11</validValue>
        </enum>
        <enum name="SourceKind" encodingType="uint8" description="The source that a subscription reads">
            <validValue name="LOG" description="Applied commands of the log, as LogRecords. A position is an index. A mirror also gets the events. It sends an int32 after its Subscribe: the number of records that it has of the entry at its position">0</validValue>
            <validValue name="SNAPSHOT" description="The state machine's records of the newest snapshot, each preceded by its length. The position is the index of the snapshot. A mirror sends an int32 after its Subscribe. Its first record has the state machine version (int32) and the limit of the state (int64)">1</validValue>
            <validValue name="PUSH" description="What the state machine sends to a session or publishes on a topic, as PushRecords. A position is the number of a message">2</validValue>
        </enum>
        <enum name="StreamCode" encodingType="uint8" description="What a StreamData says">
            <validValue name="DATA" description="The subscription continues">0</validValue>
            <validValue name="ENDED" description="The source has nothing more to send, now or later">1</validValue>
            <validValue name="UNSUPPORTED" description="Ended: the node has no such source, or does not understand the bytes after the Subscribe">2</validValue>
            <validValue name="POSITION_GONE" description="Ended: the node no longer has the requested position, and the field position is the first one that it has. If that field is lower than the requested position, the request was beyond the end">3</validValue>
            <validValue name="TOO_MANY" description="Ended: this client, or all clients together, have reached the limit of subscriptions">4</validValue>
            <validValue name="UNKNOWN" description="The Subscribe only granted credit (its position was -1), but the node does not know this subscription">5</validValue>
            <validValue name="UNDECIDED" description="The subscription continues, but the node does not know yet whether the position belongs to its history">6</validValue>
            <validValue name="LEAVING" description="Ended: the node is about to stop, or was removed from the cluster. The client turns to another one">7</validValue>
        </enum>
        <enum name="NodeRole" encodingType="uint8">
            <validValue name="RECOVERING">0</validValue>
            <validValue name="FOLLOWER">1</validValue>
            <validValue name="PRE_CANDIDATE">2</validValue>
            <validValue name="CANDIDATE">3</validValue>
            <validValue name="LEADER">4</validValue>
            <validValue name="STOPPED">5</validValue>
            <validValue name="DOUBTFUL" description="A follower that may have lost acknowledged entries. It neither votes nor counts towards a majority">6</validValue>
        </enum>
    </types>

    <sbe:message name="Connect" id="1" description="A client connects, or connects again">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="responseStreamId" id="6" type="int32"/>
        <field name="endpointCount" id="8" type="EndpointCount"/>
        <field name="reserved" id="9" type="uint8" description="Always 1. It is frozen: with it, a member of a lower version answers on a short stream"/>
        <data name="responseChannel" id="7" type="varAscii" description="Aeron channel on which the client listens"/>
    </sbe:message>

    <sbe:message name="ConnectReply" id="2" description="The answer to a Connect">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="term" id="6" type="int64"/>
        <field name="nodeId" id="7" type="NodeId" description="The node that answers"/>
        <field name="leaderId" id="8" type="NodeId"/>
        <field name="maxCommandLength" id="9" type="int32" description="Longest command that the node accepts, in bytes"/>
        <field name="code" id="10" type="ConnectCode"/>
        <field name="identity" id="11" type="Identity"/>
        <field name="groupCount" id="12" type="GroupCount"/>
        <field name="foreignMembers" id="13" type="int32" description="Number of this node's members that it has heard with the identity of another cluster, as happens after another site has taken over"/>
        <field name="keysAndNames" id="15" type="Availability" description="Whether the cluster takes request keys and named senders. Only the leader's answer counts"/>
        <field name="history" id="16" type="History"/>
        <field name="parent" id="17" type="Parent"/>
        <field name="formerHistory" id="18" type="History" description="The history before the newest branch"/>
        <field name="branchIndex" id="19" type="int64" description="The first entry of the newest branch; 0 if there is none"/>
    </sbe:message>

    <sbe:message name="Command" id="3" blockLength="32" description="One or more blocks of commands for the state machine. Each begins with a CommandRecord; with the padding they fill the rest of the message">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="padding" id="5" type="int32" description="Number of zeros after the last block, which fill the message's last datagram"/>
    </sbe:message>

    <sbe:message name="CommandRecord" id="40" description="The head of a block within a Command message; never sent by itself. The uint16 lengths of all bodies but the last follow, and then the bodies. Zeros fill the lengths and each body to a multiple of 8 bytes">
        <field name="length" id="1" type="int32" description="Bytes from sessionId to the end of the last body; at most 17,408 if there are several bodies"/>
        <field name="kind" id="2" type="CommandKind" description="What each body is"/>
        <field name="more" id="6" type="uint16" offset="6" description="Number of bodies after the first, at most 1,023. Each has the next sequence number"/>
        <field name="sessionId" id="3" type="int64" description="The session, from SessionOpened. The bytes from here to the end of the last body are the payload of the log's frame"/>
        <field name="sequence" id="4" type="int64" description="Number of the first command in its session: 1, 2, 3, and so on; the same whenever it is sent again"/>
        <field name="firstUnanswered" id="5" type="int64" description="Lowest sequence number whose reply the client does not have; at most the first command's number"/>
    </sbe:message>

    <sbe:message name="Reply" id="4" description="The outcomes of one or more commands. They come in blocks, each of which begins with a ReplyRecord; with the padding they fill the rest of the message">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="leaderId" id="5" type="NodeId"/>
        <field name="padding" id="6" type="int32" description="Number of zeros after the last block, which fill the message's last datagram"/>
    </sbe:message>

    <sbe:message name="ReplyRecord" id="41" blockLength="32" description="The head of a block within a Reply message; never sent by itself. Lengths and bodies follow as after a CommandRecord. Each body is a reply of the state machine">
        <field name="sequence" id="1" type="int64" description="Number of the command in its session; 0 in a SESSION_LOST that answers no particular command"/>
        <field name="index" id="2" type="int64" description="Log index of the command; 0 if it was rejected. In the SESSION_LOST of a session that the state machine has closed: the number after that of the session's last applied command"/>
        <field name="token" id="3" type="int64" description="Fencing token of the command; 0 if it was rejected. In the SESSION_LOST of a session that the state machine has closed: the number of the last message to the session"/>
        <field name="length" id="4" type="int32" description="Bytes from the end of this record to the end of the last body"/>
        <field name="code" id="5" type="ReplyCode"/>
        <field name="more" id="6" type="uint16" offset="30" description="Number of bodies after the first, at most 1,023. Each has the same code, and the next sequence, index and token"/>
    </sbe:message>

    <sbe:message name="Redirect" id="5" description="Sent to all connected clients when the term, the leader, the cluster's identity or its history changes">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="term" id="5" type="int64"/>
        <field name="leaderId" id="6" type="NodeId"/>
        <field name="identity" id="7" type="Identity"/>
        <field name="history" id="8" type="History"/>
        <field name="parent" id="9" type="Parent"/>
        <field name="formerHistory" id="10" type="History" description="The history before the newest branch"/>
        <field name="branchIndex" id="11" type="int64" description="The first entry of the newest branch; 0 if there is none"/>
    </sbe:message>

    <sbe:message name="KeepAlive" id="6" description="A client shows that it is alive; the node answers with the same message">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
    </sbe:message>

    <sbe:message name="Close" id="7" description="Either side ends the connection. A Close from the client also ends its session">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="isAbandoned" id="5" type="Flag" description="The client gives the session up although its program has not closed it. The session ends as if it had expired"/>
    </sbe:message>

    <sbe:message name="OpenSession" id="10" description="A connected client requests a session. If it repeats the request, even to another leader, it gets the same session">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
    </sbe:message>

    <sbe:message name="SessionOpened" id="11" description="The answer to OpenSession">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="sessionId" id="5" type="int64" description="Id of the session; 0 if there is none"/>
        <field name="window" id="6" type="int32" description="Greatest number of commands that the client may have in flight"/>
        <field name="code" id="7" type="ConnectCode" description="OK, or the reason why no session was opened"/>
        <field name="timeoutNs" id="8" type="Timeout" description="The cluster ends the session when the client is silent for this many nanoseconds"/>
    </sbe:message>

    <sbe:message name="Confirm" id="12" description="A client without a command to send tells the leader which replies it has, so that the members can drop them. There is no answer">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="sessionId" id="5" type="int64" description="The session, from SessionOpened"/>
        <field name="firstUnanswered" id="6" type="int64" description="Lowest sequence number whose reply the client does not have"/>
    </sbe:message>
    <sbe:message name="Handover" id="13" description="Either side moves to a stream with term buffers of another length. It sends this as the last message of the old stream, and as the first of the new one. This message has no checksum">
        <field name="oldStream" id="1" type="int32" description="Aeron session id of the old stream"/>
    </sbe:message>

    <sbe:message name="OpenSender" id="14" description="As OpenSession, for a session that takes a sender's name. The node answers with SenderOpened, or with a SessionOpened that has no session">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="holderId" id="5" type="int64" description="Chosen at random by the client, greater than 0, and the same in all its sessions"/>
        <field name="expectedHolderId" id="6" type="int64" description="The name is taken only from this holder or from the client itself; 0 takes a name that does not exist. So a late copy of this message takes nothing from a successor"/>
        <field name="firstWanted" id="7" type="int64" description="After an OK, the node sends the session's kept replies from this sequence number on"/>
        <data name="name" id="8" type="varAscii" description="The name, then a blank and a description of the client's process for people; each has at most 64 characters"/>
    </sbe:message>

    <sbe:message name="SenderOpened" id="15" description="The answer to OpenSender">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="index" id="5" type="int64" description="Index of the last log entry in the state from which the node answers"/>
        <field name="holderId" id="6" type="int64" description="Who holds the name; 0 if there is no such name, or the code is FORBIDDEN"/>
        <field name="sessionId" id="7" type="int64" description="Id of the client's session. This field and the next five are 0 unless the code is OK"/>
        <field name="timeoutNs" id="8" type="int64" description="As in SessionOpened"/>
        <field name="lastNumber" id="9" type="int64" description="The sender's last applied number; 0 before the first"/>
        <field name="firstKept" id="10" type="int64" description="Lowest sequence number whose reply the session keeps"/>
        <field name="lastSequence" id="11" type="int64" description="Sequence number of the last command that was applied. A name's sessions continue each other's sequence numbers and kept replies"/>
        <field name="window" id="12" type="int32" description="As in SessionOpened"/>
        <field name="code" id="13" type="SenderCode"/>
        <data name="description" id="14" type="varUtf8" description="Describes the holder of the name for people; empty if there is none"/>
    </sbe:message>

    <sbe:message name="StatusRequest" id="8" description="Asks a node for its status">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="responseStreamId" id="6" type="int32"/>
        <data name="responseChannel" id="7" type="varAscii" description="Aeron channel for the answer; the client needs neither a connection nor a session"/>
    </sbe:message>

    <sbe:message name="StatusReply" id="9" description="The status of a node">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="term" id="6" type="int64"/>
        <field name="firstIndex" id="7" type="int64"/>
        <field name="lastIndex" id="8" type="int64"/>
        <field name="durableIndex" id="9" type="int64"/>
        <field name="commitIndex" id="10" type="int64"/>
        <field name="appliedIndex" id="11" type="int64"/>
        <field name="stateDigest" id="12" type="int64" description="StateMachine.stateDigest() at appliedIndex"/>
        <field name="electionCount" id="13" type="int64"/>
        <field name="errorCount" id="14" type="int64"/>
        <field name="doubtfulTo" id="19" type="int64" description="Highest index that the node may have acknowledged and lost; 0 for none, 2^63 - 1 if no bound is known"/>
        <field name="snapshotIndex" id="20" type="int64" description="Index of the node's newest durable snapshot; 0 if there is none"/>
        <field name="snapshotTakenBytes" id="21" type="int64" description="Bytes written so far of the snapshot that the node is taking; -1 if it is taking none"/>
        <field name="nodeId" id="15" type="NodeId"/>
        <field name="leaderId" id="16" type="NodeId"/>
        <field name="sessionCount" id="17" type="int32"/>
        <field name="snapshotSentPercent" id="22" type="int32" description="Progress of the slowest snapshot that the node is sending, in percent; -1 if it is sending none"/>
        <field name="snapshotReceivedPercent" id="23" type="int32" description="Progress of the snapshot that the node is receiving, in percent; -1 if it is receiving none"/>
        <field name="snapshotLoadedPercent" id="24" type="int32" description="Progress of the snapshot that the node is loading, in percent; -1 if it is loading none"/>
        <field name="role" id="18" type="NodeRole"/>
        <field name="identity" id="25" type="Identity"/>
        <field name="stateSize" id="26" type="Size" description="StateMachine.stateSize() at appliedIndex; -1 if unknown"/>
        <field name="stateLimit" id="27" type="Size" description="Limit of stateSize on which the members have agreed; -1 if there is none"/>
        <field name="clusterTimeNs" id="28" type="Time" description="Current cluster time if the node is the leader; otherwise 0"/>
        <field name="rulesVersion" id="29" type="RulesVersion" description="State machine version in force at commitIndex; -1 while that is 0"/>
        <field name="lowestRulesVersion" id="30" type="RulesVersion" description="Lowest version that the node's program runs"/>
        <field name="highestRulesVersion" id="31" type="RulesVersion" description="Highest version that the node's program runs"/>
        <field name="rulesVersionHeld" id="32" type="uint8" description="1 if an operator holds the version in force, otherwise 0"/>
        <field name="checkedIndex" id="33" type="int64" description="Last check at which the node had the state of a majority; 0 if none"/>
        <field name="differentIndex" id="34" type="int64" description="An index at which its state differs from another voter's, while no majority is known to have its state; otherwise 0"/>
        <field name="undecidedIndex" id="35" type="int64" description="The failed entry at which it has waited for a majority for seconds; otherwise 0"/>
        <field name="differenceCount" id="36" type="int64" description="How often it has found different states since its start"/>
        <field name="lagEntries" id="37" type="int64" description="Committed entries that its state lacks, if it lacks some that are a second old; otherwise 0"/>
        <field name="catchUpSeconds" id="38" type="int64" description="About how long it needs for them, or for the snapshot that it receives or loads first; -1 if it cannot tell"/>
        <field name="voterCount" id="39" type="int32" description="Number of voters if the node is the leader; otherwise 0, as are the next three fields"/>
        <field name="upToDateVoters" id="40" type="int32" description="Voters that the leader hears, that are not in doubt, and that have its log"/>
        <field name="spareVoters" id="41" type="int32" description="How many of those can fail before commands wait"/>
        <field name="cutOffId" id="42" type="int32" description="A voter that the leader has not heard for long; 0 if there is none"/>
        <field name="replaced" id="43" type="uint8" description="1 if the cluster knows the member with another log, so that it must be removed and added again; otherwise 0"/>
        <field name="awaitingVoters" id="44" type="uint8" description="1 if the member has started, and does not count until the other voters have confirmed its data; otherwise 0"/>
        <field name="parent" id="45" type="Parent"/>
    </sbe:message>

    <sbe:message name="Query" id="20" description="A query to the state machine, answered without a log entry; its bytes follow the block">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId" description="Chosen by the client, independently of the numbers of its commands; the answer repeats it"/>
        <field name="maxLagNs" id="6" type="int64" description="Only for STALE: greatest age of the state in nanoseconds; 2^63 - 1 for any age"/>
        <field name="consistency" id="7" type="Consistency"/>
    </sbe:message>

    <sbe:message name="QueryReply" id="21" description="How a query ended; the state machine's answer follows the block">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="index" id="6" type="int64" description="Index of the last log entry in the state from which the query was answered; 0 if it was not answered"/>
        <field name="nodeId" id="7" type="NodeId" description="The node that answers"/>
        <field name="leaderId" id="8" type="NodeId"/>
        <field name="code" id="9" type="QueryCode"/>
    </sbe:message>

    <sbe:message name="QueryFollowUp" id="22" description="A client says whether it still waits for the answer to a query. It sends this instead of a copy of the query, which the node might run again">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId" description="That of the query"/>
        <field name="isWanted" id="6" type="Flag" description="With 1, a node that no longer has the query repeats its answer if it has kept that, at most once a second. Otherwise it answers REJECTED_BACK_PRESSURED, after any answer that it has sent. With 0, a node that still has the query neither runs nor answers it"/>
    </sbe:message>

    <sbe:message name="Subscribe" id="50" description="A connected client subscribes to a source, or grants the node credit to send more. Bytes that depend on the source follow the block. The node answers every Subscribe with a StreamData">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="subscriptionId" id="5" type="int64" description="Chosen by the client. If the node already knows this id, it uses only the credit"/>
        <field name="position" id="6" type="int64" description="Where the subscription starts; the meaning depends on the source. With -1, the message only grants credit"/>
        <field name="credit" id="7" type="int64" description="Total number of bytes that the node may send in all StreamData of this subscription, not counting their blocks; -1 ends the subscription. A lower number than before is ignored"/>
        <field name="source" id="8" type="SourceKind"/>
        <field name="history" id="9" type="History" description="The history in which the client has got to its position. The node ends the subscription with POSITION_GONE and the position -1 if its log has left that history before the position"/>
    </sbe:message>

    <sbe:message name="StreamData" id="51" description="Data from the source of a subscription. Its bytes follow the block, at most 16 KiB">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="subscriptionId" id="5" type="int64" description="The id from the Subscribe"/>
        <field name="sentBefore" id="6" type="int64" description="Bytes in all earlier StreamData of this subscription. If the client has received a different number of bytes, data was lost, and the client must subscribe again"/>
        <field name="position" id="7" type="int64" description="Position at which the next StreamData continues. A new subscription can resume there"/>
        <field name="remaining" id="8" type="int32" description="If a piece of data is too long for one message: the number of its bytes that follow in the next messages. 0 if the piece is complete"/>
        <field name="code" id="9" type="StreamCode"/>
        <field name="history" id="10" type="History" description="The history of the position after this data"/>
    </sbe:message>

    <sbe:message name="LogRecord" id="42" description="One command or event within a StreamData of the source LOG; never sent by itself. A command's bytes follow, and zeros up to a multiple of 8 bytes">
        <field name="index" id="1" type="int64" description="Log index of the command"/>
        <field name="term" id="2" type="int64"/>
        <field name="token" id="3" type="int64" description="Fencing token of the command"/>
        <field name="clusterTimeNs" id="4" type="int64" description="Time that the leader wrote into the entry, in nanoseconds since the epoch"/>
        <field name="sessionId" id="5" type="int64" description="Sender: a client's session (greater than 0), or an embedding program (less than 0); 0 if unknown"/>
        <field name="sequence" id="6" type="int64" description="The number that the sender gave the command; for an event, the timer, session, term, version or limit"/>
        <field name="length" id="7" type="int32" description="Length of the bytes that follow"/>
        <field name="rulesVersion" id="8" type="int32" description="The state machine version in force; 0 unless the subscriber is a mirror"/>
        <field name="ordinal" id="9" type="int32" description="The number of commands and events of this entry that come before"/>
        <field name="kind" id="10" type="uint8" description="0 for a command; the class LogEvent has the others"/>
        <field name="isLast" id="11" type="Flag" description="No command or event of this entry follows"/>
        <field name="entryRules" id="12" type="uint16" description="The flags of the class EntryRules; 0 unless the subscriber is a mirror"/>
    </sbe:message>

    <sbe:message name="PushRecord" id="43" description="One message within a StreamData of the source PUSH; never sent by itself. The message's bytes follow, and zeros up to a multiple of 8 bytes">
        <field name="number" id="1" type="int64" description="Number of the message in its session or topic: 1, 2, 3, and so on. 0 marks a progress record, which says that all requested messages from entries before its index have been sent. A negative number says that the messages before its absolute value are no longer kept"/>
        <field name="index" id="2" type="int64" description="Index of the log entry that made the state machine send the message"/>
        <field name="length" id="3" type="int32" description="Length of the message in bytes"/>
        <field name="reserved" id="4" type="int32" description="0"/>
    </sbe:message>

    <sbe:message name="AdminRequest" id="30" description="An operator's request; the client must be connected">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId" description="Chosen by the client, independently of the numbers of its commands and queries; the answer repeats it"/>
        <field name="targetId" id="6" type="NodeId" description="The member that is to become leader, or to be removed, replaced or promoted. For a transfer, 0 chooses the member whose log is closest to the leader's"/>
        <field name="operation" id="7" type="AdminOperation"/>
        <data name="member" id="8" type="varAscii" description="For ADD_MEMBER, ADD_LEARNER and REPLACE_MEMBER: the node as ID=HOST:PEERPORT:CLIENTPORT, at most 300 bytes. For LIST_SENDERS: the last name of the previous answer. Otherwise empty"/>
    </sbe:message>

    <sbe:message name="AdminReply" id="31" description="Result of an operator's request">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="correlationId" id="5" type="CorrelationId"/>
        <field name="nodeId" id="6" type="NodeId" description="The node that answers"/>
        <field name="leaderId" id="7" type="NodeId"/>
        <field name="code" id="8" type="AdminCode"/>
        <data name="text" id="9" type="varAscii" description="For LIST_MEMBERS: the members, separated by commas, each as ID=HOST:PEERPORT:CLIENTPORT STATE. A leader appends the member's durable index and one of the words leads, heard and silent. Last comes log:ID in hexadecimal, if the member's log id is known. For LIST_SENDERS: as many lines as fit, none after the last name; each has the name, the last number, 1 if the holder has a session and else 0, the nanoseconds since its last use, the bytes of its kept replies, and the URL-encoded description of the holder, separated by blanks. For a completed request about the state machine version: a sentence on the version in force. For other operations: what went wrong, or empty"/>
    </sbe:message>

    <sbe:message name="Members" id="32" description="Sent to connected clients, after the answer to a Connect, and when the members or the causes of the limits change">
        <field name="checksum" id="1" type="Checksum"/>
        <field name="groupId" id="2" type="GroupId"/>
        <field name="clusterId" id="3" type="ClusterId"/>
        <field name="clientId" id="4" type="ClientId"/>
        <field name="index" id="5" type="int64" description="Log index of the configuration; ignore the message if the index is lower than the last one received"/>
        <field name="stateCause" id="7" type="int64" description="What sets the limit of the state: a member's id times 256, plus the number of a LimitCause. 0 unless the sender leads"/>
        <field name="timerCause" id="8" type="int64" description="The same for the pending timers"/>
        <field name="keyCause" id="9" type="int64" description="The same for the request keys"/>
        <data name="endpoints" id="6" type="varAscii" description="Addresses of the members for clients: ID=HOST:PORT, separated by commas"/>
    </sbe:message>
</sbe:messageSchema>
