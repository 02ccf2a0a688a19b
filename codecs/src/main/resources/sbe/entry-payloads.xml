<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The payloads of log entries. The entry's frame has its type (internals/formats.md), so the payload needs no SBE header. A
  command's payload begins with its head, and the table and bodies follow. It has the same layout as the end of a CommandRecord in the
  client's message, so that a command is copied only once, from the Aeron buffer into the log.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.ukehi.codecs.entry" id="3" version="1" semanticVersion="1.0"
                   description="Payloads of log entries" byteOrder="littleEndian">
    <types>
        <composite name="messageHeader" description="Not written into entries; SBE requires it in every schema">
            <type name="blockLength" primitiveType="uint16"/>
            <type name="templateId" primitiveType="uint16"/>
            <type name="schemaId" primitiveType="uint16"/>
            <type name="version" primitiveType="uint16"/>
        </composite>
        <type name="SessionId" primitiveType="int64"/>
        <type name="CorrelationId" primitiveType="int64"/>
    </types>

    <sbe:message name="CommandEntry" id="1" description="The sender of a command; the command's bytes fill the rest of the payload">
        <field name="sessionId" id="1" type="SessionId"/>
        <field name="correlationId" id="2" type="CorrelationId"/>
    </sbe:message>

    <sbe:message name="SessionOpenEntry" id="2" description="Opens a client's session, whose id is the index of this entry. The limits are those of the leader that wrote the entry, so that every replica applies the same limits">
        <field name="clientId" id="1" type="int64" description="Chosen at random by the client; a repeated entry opens no second session"/>
        <field name="timeoutNs" id="2" type="int64" description="The session expires when it has had no entry for this much session time"/>
        <field name="sessionLimit" id="3" type="int32" description="Greatest number of sessions, this one included"/>
        <field name="replyLimit" id="4" type="int32" description="Greatest number of kept replies"/>
        <field name="replyBytesLimit" id="5" type="int32" description="While the session keeps this many bytes of replies, no further command of it is applied"/>
        <field name="pushRetention" id="6" type="int32" description="Bytes of messages to clients that every replica keeps, from this entry on; entries of release 0.1.0 lack this field"/>
    </sbe:message>

    <sbe:message name="SessionCloseEntry" id="3" description="A client closes its session. One more byte, 1, follows if the client has abandoned it">
        <field name="sessionId" id="1" type="SessionId"/>
    </sbe:message>

    <sbe:message name="SessionCommandEntry" id="4" description="A command of a session; its bytes fill the rest of the payload">
        <field name="sessionId" id="1" type="SessionId"/>
        <field name="sequence" id="2" type="int64" description="Number of the command in its session: 1, 2, 3, ..."/>
        <field name="firstUnanswered" id="3" type="int64" description="Lowest sequence number whose reply the client does not have; at most this command's own number"/>
    </sbe:message>

    <sbe:message name="SessionKeepAliveEntry" id="5" description="The clients of these sessions are alive. The block is repeated once for each session. An entry without any block only advances session time">
        <field name="sessionId" id="1" type="SessionId"/>
    </sbe:message>

    <sbe:message name="TimerEntry" id="6" description="Fires the timers whose deadlines are not after the cluster time of this entry, in the order of their deadlines and ids">
        <field name="timerLimit" id="1" type="int32" description="Greatest number of timers that fire. Others that are due wait for the next entry of this type"/>
    </sbe:message>

    <sbe:message name="KeyedCommandEntry" id="7" description="Follows a SessionCommandEntry in a command with a request key. The key's bytes come next, and the command's bytes fill the rest of the payload">
        <field name="keyLength" id="1" type="uint8" description="Length of the key in bytes, 1 or more"/>
    </sbe:message>

    <sbe:message name="SettleEntry" id="8" description="Follows a SessionCommandEntry in a request for the final outcome of a key. The key's 1 to 255 bytes fill the rest of the payload">
        <field name="firstSentNs" id="1" type="int64" description="When the key was first sent, in nanoseconds since the epoch by the client's clock; 0 if the client does not know"/>
        <field name="ageNs" id="2" type="int64" description="How long before this request that was, by the same clock; 0 or more"/>
    </sbe:message>

    <sbe:message name="NumberedCommandEntry" id="9" description="Follows a SessionCommandEntry in a command that a named sender has numbered. The command's bytes fill the rest of the payload">
        <field name="number" id="1" type="int64" description="The command is applied only if this is above the sender's last number"/>
    </sbe:message>

    <sbe:message name="SenderOpenEntry" id="10" description="Follows a SessionOpenEntry that also takes a sender's name. Then come the name, the description of the process, and the client's role and name if it has a certificate">
        <field name="holderId" id="1" type="int64" description="Chosen at random by the client, and the same in all its sessions"/>
        <field name="expectedHolderId" id="2" type="int64" description="The name is taken only from this holder or from the client itself; 0 takes a name that does not exist"/>
        <field name="nameLength" id="3" type="uint8" description="Length of the name in ASCII, 1 to 64"/>
        <field name="processLength" id="4" type="uint8" description="Length of the description in ASCII, 0 to 64"/>
    </sbe:message>
</sbe:messageSchema>
