<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between a program and "ukehi relay". The manual's page on IPC says in which order they come.
     The version stays 1 as long as messages are only added, and a program gets a new one only if it asks for it. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.ukehi.codecs.relay" id="4" version="1" semanticVersion="1.0"
                   description="Messages between a program and its relay" byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Identifies the message and its schema">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
        <composite name="varBytes" description="Bytes with their length">
            <type name="length" primitiveType="uint32" maxValue="16777216"/>
            <type name="varData" primitiveType="uint8" length="0"/>
        </composite>
        <composite name="varUtf8" description="UTF-8 text with its length in bytes">
            <type name="length" primitiveType="uint32" maxValue="65535"/>
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
        </composite>
        <enum name="ReadLevel" encodingType="uint8" description="Which commits an answer must include">
            <validValue name="LINEARIZABLE" description="All that was committed before the query">0</validValue>
            <validValue name="LEASE" description="The same, by the leader's lease if the members allow that">1</validValue>
            <validValue name="FOLLOWER" description="The same, from any member">2</validValue>
            <validValue name="STALE" description="All that was committed longer ago than maxLagNs">3</validValue>
        </enum>
        <enum name="CommandOutcome" encodingType="uint8" description="How a command has ended">
            <validValue name="APPLIED" description="The state machine has run it. Only its reply says whether it has refused the command">0</validValue>
            <validValue name="FAILED" description="It has changed nothing, and used up its number: the state machine has thrown, or an operator has skipped it">1</validValue>
        </enum>
        <enum name="QueryOutcome" encodingType="uint8" description="How a query has ended">
            <validValue name="ANSWERED" description="The bytes are the state machine's answer">0</validValue>
            <validValue name="TRY_AGAIN" description="No member could answer now">1</validValue>
            <validValue name="FAILED" description="To ask again is of no use. The bytes say why, in UTF-8">2</validValue>
        </enum>
        <enum name="DetachReason" encodingType="uint8" description="Why the relay no longer serves a program">
            <validValue name="CLUSTER_LOST" description="The session has ended, the relay has lost the sender's name or its client's media driver, or no leader will take a command. Attach again">0</validValue>
            <validValue name="RELAY_STOPS" description="The relay ends, or opens its media driver again. Attach again when it is back">1</validValue>
            <validValue name="OTHER_PROGRAM" description="Another program uses this relay">2</validValue>
            <validValue name="OTHER_SENDER" description="Another process has taken the sender's name, and the relay ends">3</validValue>
            <validValue name="UNKNOWN_VERSION" description="A message has another schema, or a version that this relay does not know">4</validValue>
            <validValue name="MALFORMED" description="A message is cut short, has an impossible value, or comes at the wrong time or on the wrong publication">5</validValue>
            <validValue name="TOO_LONG" description="A command is longer than the cluster allows, a reply or a message is too long for the relay's stream, or the program's streams are too long for the shared memory">6</validValue>
            <validValue name="NUMBER_TOO_LOW" description="A command's number is not above the one before">7</validValue>
        </enum>
        <enum name="Source" encodingType="uint8" description="Which messages of the state machine a subscription gets">
            <validValue name="TOPIC" description="Those that it publishes on a topic">0</validValue>
            <validValue name="SESSION" description="Those that it sends to the session of this attachment, from the first one on">1</validValue>
        </enum>
        <enum name="NoticeKind" encodingType="uint8" description="What has happened to a subscription">
            <validValue name="STARTED" description="The leader has accepted it. Comes once, before its first message">0</validValue>
            <validValue name="WAITING" description="No messages can arrive now. The relay keeps trying">1</validValue>
            <validValue name="MISSED" description="The cluster no longer has some messages before nextNumber. The later ones follow">2</validValue>
            <validValue name="OTHER_HISTORY" description="The position is not in this cluster's history, as after a restore. The subscription has ended">3</validValue>
        </enum>
    </types>

    <sbe:message name="Resume" id="1" description="To the relay, first on the control publication: attaches the program">
        <field name="handledNumber" id="1" type="int64" description="The program has handled the replies up to this number; 0 if it does not know"/>
        <field name="commandSessionId" id="2" type="int32" description="Aeron's session id of the program's publication for commands and queries"/>
    </sbe:message>
    <sbe:message name="Confirm" id="2" description="To the relay, on the control publication, at least four times a second">
        <field name="handledNumber" id="1" type="int64" description="The program has handled the replies up to this number, and will not need them again"/>
    </sbe:message>
    <sbe:message name="Command" id="3" description="To the relay, after Resumed: a command for the state machine">
        <field name="number" id="1" type="int64" description="Above the number of the command before, and above lastNumber of Resumed"/>
        <data name="bytes" id="2" type="varBytes" description="The command"/>
    </sbe:message>
    <sbe:message name="Query" id="4" description="To the relay, after Resumed: a query for the state machine">
        <field name="id" id="1" type="int64" description="0 or more. The Answer repeats it"/>
        <field name="maxLagNs" id="2" type="int64" description="For STALE, the greatest age of the state in nanoseconds; otherwise ignored"/>
        <field name="level" id="3" type="ReadLevel" description="Which commits the answer must include"/>
        <data name="bytes" id="4" type="varBytes" description="The query"/>
    </sbe:message>
    <sbe:message name="Subscribe" id="5" description="To a relay of 0.7.0 or later, on the control publication, after Resumed: asks for messages of the state machine">
        <field name="id" id="1" type="int64" description="Differs from the ids of the program's other subscriptions. Message and Notice repeat it"/>
        <field name="topic" id="2" type="int64" description="For SESSION, this field and the next three are ignored"/>
        <field name="history" id="3" type="int64" description="Of the last Message that the program has handled; 0 matches every cluster"/>
        <field name="number" id="4" type="int64" description="Of the first message wanted; 0 to let the index decide"/>
        <field name="index" id="5" type="int64" description="If the number is 0, the first log entry whose messages are wanted; 0 for the next message that is published"/>
        <field name="source" id="6" type="Source" description="Which messages"/>
    </sbe:message>
    <sbe:message name="Unsubscribe" id="6" description="To the relay, on the control publication: ends a subscription. Messages that are on their way still arrive">
        <field name="id" id="1" type="int64" description="Of the subscription"/>
    </sbe:message>

    <sbe:message name="Resumed" id="101" description="To the program, after the replies that it may not have handled: it may send now">
        <field name="lastNumber" id="1" type="int64" description="The last number that the cluster has taken; 0 if there is none. No command of an earlier attachment can follow it"/>
        <field name="maxCommandLength" id="2" type="int32" description="Greatest length of a command's bytes"/>
    </sbe:message>
    <sbe:message name="Reply" id="102" description="To the program, in the order of the numbers: how a command has ended">
        <field name="number" id="1" type="int64" description="Of the command"/>
        <field name="index" id="2" type="int64" description="Of the command in the log; 0 for a FAILED command of an earlier attachment"/>
        <field name="fencingToken" id="3" type="uint64" description="Of the command; 0 if it has FAILED"/>
        <field name="outcome" id="4" type="CommandOutcome" description="How the command has ended"/>
        <data name="bytes" id="5" type="varBytes" description="The state machine's reply"/>
    </sbe:message>
    <sbe:message name="Answer" id="103" description="To the program, in any order: how a query has ended">
        <field name="id" id="1" type="int64" description="Of the query"/>
        <field name="index" id="2" type="int64" description="The last log entry in the state that has answered; otherwise 0"/>
        <field name="outcome" id="3" type="QueryOutcome" description="How the query has ended"/>
        <data name="bytes" id="4" type="varBytes" description="As the outcome says"/>
    </sbe:message>
    <sbe:message name="Heartbeat" id="104" description="To the program, ten times a second while no other message waits">
        <field name="hasCluster" id="1" type="uint8" description="1 if the relay has a leader and a session; 0 while the cluster is away"/>
    </sbe:message>
    <sbe:message name="Detached" id="105" description="To the program, as the last message: the relay drops all that it sends from now on">
        <field name="number" id="1" type="int64" description="The command that is the cause; otherwise 0"/>
        <field name="reason" id="2" type="DetachReason" description="Why"/>
        <data name="text" id="3" type="varUtf8" description="The cause and the remedy, for people"/>
    </sbe:message>
    <sbe:message name="Message" id="106" description="To the program, in the order of a subscription's numbers: a message of the state machine">
        <field name="id" id="1" type="int64" description="Of the subscription"/>
        <field name="history" id="2" type="int64" description="Names the cluster and the branch of its log. To resume a topic, subscribe with it and the next number"/>
        <field name="number" id="3" type="int64" description="Of the message in its topic or session: 1, 2, 3, and so on"/>
        <field name="index" id="4" type="int64" description="Of the log entry that made the state machine send it"/>
        <data name="bytes" id="5" type="varBytes" description="The message"/>
    </sbe:message>
    <sbe:message name="Notice" id="107" description="To the program, in order with a subscription's messages: news about the subscription">
        <field name="id" id="1" type="int64" description="Of the subscription"/>
        <field name="history" id="2" type="int64" description="Of the subscription's position; 0 if it is not known yet"/>
        <field name="nextNumber" id="3" type="int64" description="Of the subscription's next message; 0 if it is not known yet"/>
        <field name="kind" id="4" type="NoticeKind" description="What has happened"/>
        <data name="text" id="5" type="varUtf8" description="The cause and the remedy, for people; empty for STARTED"/>
    </sbe:message>
</sbe:messageSchema>
