package io.ukehi.sim.mutants;

import java.util.ArrayList;
import java.util.List;

/** The rules that are broken to see whether anybody notices. Rows are those of {@code rules.md}. */
final class MutantCatalogue
{
    private static final List<Mutant> MUTANTS = new ArrayList<>();

    static
    {
        elections();
        replication();
        commits();
        replica();
        logWriting();
        logTruncation();
        logRecovery();
        messages();
        tokens();
        sessions();
        doubt();
        reads();
        leases();
        snapshots();
        snapshotFiles();
        snapshotTransfer();
        members();
        leaving();
        liveness();
        clusters();
        timers();
        witnesses();
        MUTANTS.addAll(PushMutants.all());
        MUTANTS.addAll(SubscriberMutants.all());
        MUTANTS.addAll(ClientMutants.all());
        MUTANTS.addAll(BudgetMutants.all());
        MUTANTS.addAll(DamageMutants.all());
        MUTANTS.addAll(ModuleMutants.decisions());
        MUTANTS.addAll(ModuleMutants.pacing());
        MUTANTS.addAll(ModuleMutants.undo());
        MUTANTS.addAll(OnceMutants.keys());
        MUTANTS.addAll(OnceMutants.names());
        MUTANTS.addAll(CheckMutants.all());
        MUTANTS.addAll(RebootMutants.all());
        MUTANTS.addAll(ArchiveMutants.all());
        MUTANTS.addAll(ProcedureMutants.all());
        MUTANTS.addAll(BlockMutants.all());
        MUTANTS.addAll(OverloadMutants.all());
        MUTANTS.addAll(SizeMutants.all());
        MUTANTS.addAll(SuccessionMutants.all());
    }

    private MutantCatalogue()
    {
    }

    /** Those that 2,000 seeds are sure to find. */
    static List<Mutant> all()
    {
        return MUTANTS;
    }

    private static void add(final int row, final String rule, final String file, final String from, final String to)
    {
        MUTANTS.add(new Mutant(rule, row, file, from, to));
    }

    private static void elections()
    {
        add(2, "a vote is given before it is durable", "internal/consensus/RaftState",
            "hardState.store(term, candidateId);", "");
        add(1, "a candidate's own vote is not stored with its term", "internal/consensus/RaftState",
            "hardState.store(newTerm, vote);", "hardState.store(newTerm, HardStateStore.NO_VOTE);");
        add(2, "a new term is not stored", "internal/consensus/RaftState",
            "hardState.store(newTerm, vote);", "");
        MUTANTS.add(new Mutant("two votes in a term", 1, "internal/consensus/Election", List.of(
            new Mutant.Edit(
                "(HardStateStore.NO_VOTE == state.votedFor() || fromId == state.votedFor());", "true;"),
            new Mutant.Edit("state.vote(fromId);",
                "if (HardStateStore.NO_VOTE == state.votedFor()) { state.vote(fromId); }"))));
        add(3, "a repeated vote counts twice", "internal/consensus/VoteTally",
            "granted |= 1L << position;", "granted = granted << 1 | 1;");
        add(3, "votes of an earlier election count", "internal/consensus/VoteTally",
            "        granted = 0;\n", "");
        MUTANTS.add(new Mutant("an answer about another term counts", 3, "internal/consensus/Election",
            "case CANDIDATE -> !isPreVote && reply.requestTerm == state.term();",
            "case CANDIDATE -> !isPreVote;").huntedBy("internal.consensus.ScenarioHunt"));
        add(3, "a pre-vote counts as a vote", "internal/consensus/Election",
            "case CANDIDATE -> !isPreVote && reply.requestTerm == state.term();",
            "case CANDIDATE -> reply.requestTerm == state.term();");
        add(37, "half of the voters are a majority", "internal/consensus/Quorum",
            "return voters / 2 + 1;", "return (voters + 1) / 2;");
        add(12, "a vote without regard to the candidate's log", "internal/consensus/Election",
            "return request.lastTerm > state.log.lastTerm() ||\n" +
            "            (request.lastTerm == state.log.lastTerm() && request.lastIndex >= state.log.lastIndex());",
            "return true;");
        add(12, "a vote by the log's length alone", "internal/consensus/Election",
            "return request.lastTerm > state.log.lastTerm() ||\n" +
            "            (request.lastTerm == state.log.lastTerm() && request.lastIndex >= state.log.lastIndex());",
            "return request.lastIndex >= state.log.lastIndex();");
        add(5, "every election timeout is the same", "internal/consensus/Election",
            "minNs + random.nextLong(state.longestTimeoutNs() - minNs)", "state.config.electionTimeoutMinNs");
        add(10, "a leader that hears no majority goes on", "internal/consensus/Leadership",
            "if (!hasQuorumWithin(state.longestTimeoutNs()))", "if (false)");
    }

    private static void replication()
    {
        add(14, "a repeated append truncates what follows it", "internal/consensus/Follower",
            "if (termHere == entries.term() || isPurged)", "if (isPurged)");
        add(14, "an append is taken without looking at the entry before it", "internal/consensus/Follower",
            "if (termHere != message.prevTerm && !isKnownSame)",
            "if (RaftLog.UNKNOWN_TERM == termHere && !isKnownSame)");
        add(18, "a leader of an earlier term is obeyed", "internal/consensus/Raft",
            "        if (term < state.term())\n        {\n            CoverageMark.STALE_LEADER_TOLD.hit();",
            "        if (term < 0)\n        {\n            CoverageMark.STALE_LEADER_TOLD.hit();");
        add(43, "what was lost is never sent again", "internal/consensus/Replicator",
            "if (isWaiting &&", "if (false &&");
        add(13, "a follower vouches for its own tail", "internal/consensus/Follower",
            "verifiedIndex = 0;", "verifiedIndex = state.log.lastIndex();");
        add(51, "a follower acknowledges what is not durable", "internal/consensus/Follower",
            "Math.min(verifiedIndex, state.log.durableIndex())", "verifiedIndex");
        add(13, "acknowledgements of an earlier term count", "internal/consensus/Raft",
            "return message.term == state.term() && state.isLeader();", "return state.isLeader();");
        add(20, "a leader believes that what it sent has arrived", "internal/consensus/Replicator",
            "            matchIndex = index;\n", "            matchIndex = nextIndex - 1;\n");
    }

    private static void commits()
    {
        add(12, "entries of an earlier term are committed by counting", "internal/consensus/Leadership",
            "if (state.log.termAt(index) == state.term())", "if (true)");
        add(17, "a leader counts its own entry before it is durable", "internal/consensus/Leadership",
            "replicators.reached(Replicator::matchIndex, state.log.durableIndex())",
            "replicators.reached(Replicator::matchIndex, state.log.lastIndex())");
        add(15, "a heartbeat commits more than it vouches for", "internal/consensus/Follower",
            "state.commitTo(Math.min(leaderCommitIndex, verifiedIndex));",
            "state.commitTo(Math.min(leaderCommitIndex, state.log.lastIndex()));");
        add(37, "a quorum that is one short commits", "internal/consensus/Quorum",
            "return values[size(voters) - 1];", "return values[Math.max(0, size(voters) - 2)];");
        add(25, "a leader begins without an entry of its own", "internal/consensus/Leadership",
            "        state.become(Role.LEADER, state.nodeId);\n        appendNoOp();\n",
            "        appender.isNoOpDue = false;\n        state.become(Role.LEADER, state.nodeId);\n");
        add(31, "a leader issues tokens of another term", "internal/consensus/Appender",
            "        tokens.beginTerm(state.term());\n", "");
    }

    private static void replica()
    {
        add(16, "what is not committed is applied", "internal/replica/Replica",
            ": checks.applyTo();", ": log.lastIndex();");
        add(16, "a restarted node applies all of its log", "internal/log/LogRecovery",
            "Math.min(mark.commitIndex(), tail.index());", "tail.index();");
        add(30, "a command in flight is called rejected when leadership ends", "internal/replica/Replica",
            "                pending.putAside();\n",
            "                pending.onAppliedTo(Long.MAX_VALUE, 0, superseded);\n");
        add(63, "a leader stamps the time of its own clock", "internal/consensus/Appender",
            "state.clusterClock.stamp(state.term(), state.wallNs(), state.log.lastClusterTimeNs())",
            "Math.max(state.epochNs(), state.log.lastClusterTimeNs())");
        add(63, "a new leader goes by its wall clock", "internal/consensus/ClusterClock",
            "isEntryNews = isFollowing && ", "isEntryNews = false && isFollowing && ");
        add(24, "a comparison is not made", "kv/KvStateMachine",
            "if (isExpected(record, command.expectation, command.expectedOffset, command.expectedLength))",
            "if (true)");
        add(45, "an entry is applied twice", "internal/statemachine/AppliedState",
            "if (spotChecks.isCommandDue())",
            "stateMachine.onCommand(header, entry.buffer(), offset, length, reply); if (spotChecks.isCommandDue())");
    }

    private static void logWriting()
    {
        add(51, "a batch is not synced", "internal/log/SegmentWriter",
            "        segment.file().fsync();\n        final long nowNs", "        final long nowNs");
        add(51, "what was only handed over counts as durable", "internal/log/FlushQueue",
            "final long number = completed;\n        if (number != collected)",
            "final long number = submitted;\n        if (number != collected)");
        add(50, "a failed fsync is passed over", "internal/log/LogFlusher",
            "            onFailure(thrown);\n", "            queue.complete(queue.submitted());\n");
        add(49, "a mark vouches for the batch it comes with", "internal/log/SegmentWriter",
            "        nextSynced(0, commitIndex);\n",
            "        final int begin = offset;\n        offset = end;\n        nextSynced(0, commitIndex);\n" +
            "        offset = begin;\n");
        add(48, "a trailer does not count as a mark", "internal/segment/SegmentMarks",
            "if (number > newest.number())", "if (false)");
        add(57, "the header of a new segment is not written", "internal/log/SegmentWriter",
            "            isHeaderDue = true;\n            next = segment.next;",
            "            next = segment.next;");
        add(42, "the name of a new segment is not made durable", "internal/log/SegmentSupply",
            "                storage.fsyncDirectory();\n", "");
        add(52, "a segment holds what it held in its run before", "internal/log/SpareSegments",
            "                final StorageFile file =\n                    " +
            "storage.recycle(spare, name, config.segmentLength, config.writableMapping());\n",
            "                storage.rename(spare, name);\n" +
            "                final StorageFile file = storage.open(name, config.writableMapping());\n");
        add(55, "a full disk ends the node", "internal/log/SegmentSupply",
            "catch (final StorageFullException ex)\n        {\n            discardPreparing();",
            "catch (final StorageFullException ex)\n        {\n            if (null != ex)\n            {\n" +
            "                throw new IllegalStateException(ex);\n            }\n            discardPreparing();");
        add(1, "term and vote are not synced", "internal/log/TwoCopyFile",
            "            file.fsync();\n", "");
    }

    private static void logTruncation()
    {
        add(21, "what was durable before a truncation counts as durable after it", "internal/log/LogTruncation",
            "        sync.onDurable();\n        chain.onChanged();", "        chain.onChanged();");
        add(52, "a truncation leaves the bytes in the file", "internal/log/LogTruncation",
            "        segment.file().write(end, segment.truncateFrom(index, end));\n        segment.file().fsync();\n",
            "        segment.truncateFrom(index, end);\n");
        add(52, "a truncation is not synced", "internal/log/LogTruncation",
            "        segment.file().write(end, segment.truncateFrom(index, end));\n        segment.file().fsync();\n",
            "        segment.file().write(end, segment.truncateFrom(index, end));\n");
        add(52, "a truncation begins without lowering the mark", "internal/log/LogTruncation",
            "        sync.fsyncMark();\n        removeAfter(keep);", "        removeAfter(keep);");
        add(52, "a truncation leaves later segments behind", "internal/log/LogTruncation",
            "            storage.delete(file.name());\n", "");
        add(52, "a truncation forgets to forget terms", "internal/log/LogTruncation",
            "        terms.truncateFrom(index);\n        setTail(segment, index - 1);\n" +
            "        sync.onReopened(segment);",
            "        setTail(segment, index - 1);\n        sync.onReopened(segment);");
    }

    private static void logRecovery()
    {
        add(48, "damage is taken for a torn end", "internal/segment/RecoveryTable",
            "ANYTHING,                       NO,  YES, ANY)", "ANYTHING,                       ANY, YES, ANY)");
        add(49, "a torn end is taken for damage", "internal/segment/NativeSegmentScan",
            "final boolean isVouched = at < marks.durablePosition() ||",
            "final boolean isVouched = at < marks.durablePosition() || RecoveryTable.Place.ZEROS != found ||");
        MUTANTS.add(new Mutant("a torn end is left where it is", 48, "internal/log/LogRecovery",
            "found.isHeld() || found.isTorn || marks.hasTrailers()", "found.isHeld()")
            .huntedBy("internal.log.LogHunt"));
        add(50, "what a failed fsync left behind counts as durable", "internal/log/LogRecovery",
            "        newest.file().write(0, SegmentHeader.LENGTH);\n" +
            "        newest.file().bypassMappingOnce();\n" +
            "        newest.file().write(from, newest.end - from);\n", "");
        add(49, "a prepared segment is taken for the newest", "internal/log/FoundSegments",
            "while (used > 0 && !formats", "while (used > files.size() && !formats");
    }

    private static void messages()
    {
        add(59, "a message's checksum is not looked at", "internal/aeron/stream/MessageSeal",
            "return length >= MIN_LENGTH &&\n", "return length >= MIN_LENGTH ||\n");
        add(59, "a frame's checksum is not looked at", "internal/segment/EntryFrame",
            "(int)(first >>> Integer.SIZE) == computeCrc(crc, buffer, offset, length)", "true");
    }

    private static void tokens()
    {
        add(31, "a leader goes on in a term whose tokens are used up", "internal/consensus/Raft",
            "if (0 == tokens.remaining() || leadership", "if (leadership");
        add(31, "a term whose tokens are used up is not left", "internal/consensus/Raft",
            "            election.standNow(true);\n", "");
    }

    /** Architecture, rule 6. */
    private static void doubt()
    {
        add(48, "a node in doubt votes", "internal/consensus/Election",
            "isUpToDate(request) && eligibility.mayVoteFor(request.lastTerm, request.lastIndex);",
            "isUpToDate(request);");
        add(48, "a node in doubt stands", "internal/consensus/Election",
            "            if (!eligibility.mayStand())\n", "            if (false)\n");
        add(48, "a node in doubt vouches for what it has", "internal/consensus/Doubt",
            "return isDoubtful() || !oldCopyCheck.isTermKnown() ? NOTHING : index;", "return index;");
        add(48, "a doubt is over with the first entry that is verified", "internal/consensus/Doubt",
            "index >= doubtfulTo && !state.membership", "index > 0 && !state.membership");
        add(48, "a doubt is over before what was sent is durable", "internal/consensus/Follower",
            "eligibility.ackableIndex(durableIndex)",
            "Math.min(eligibility.ackableIndex(verifiedIndex), durableIndex)");
        add(48, "a cluster's first entry comes before a majority may vote for it", "internal/consensus/Doubt",
            "vouchingCount < (bootstrap.isEarly() ? voters : Quorum.size(voters)) || !mayStand()", "false");
        add(48, "a doubt is not kept", "internal/log/DoubtFile",
            "            create(index, storedTerm, newReason);\n", "");
    }

    private static void sessions()
    {
        MUTANTS.add(new Mutant(
            "a repeated command is applied again", 29, "internal/statemachine/SessionApplier", List.of(
            new Mutant.Edit("if (sequence <= session.lastSequence())", "if (sequence < session.lastSequence())"),
            new Mutant.Edit("isNext = sequence == session", "isNext = sequence <= session"))));
        add(29, "a reply is forgotten before its client has it", "internal/statemachine/SessionState",
            "firstUnanswered = Math.clamp(newFirstUnanswered, firstUnanswered, lastSequence() + 1);",
            "firstUnanswered = lastSequence() + 1;");
        // A leader refuses such a command, so the logs of whole clusters hardly ever have one that would find room.
        MUTANTS.add(new Mutant("a command is applied before one that came before it", 29,
            "internal/statemachine/SessionApplier", "else if (isNext &&", "else if (")
            .huntedBy(BlockMutants.RANDOM_LOGS));
        add(29, "a session expires by the clock of the replica", "internal/statemachine/Sessions",
            "timeNs += Math.min(MAX_STEP_NS, entryClusterTimeNs - clusterTimeNs);",
            "timeNs += System.nanoTime() & 1023;");
        add(24, "what was proposed in an earlier term counts as in flight", "internal/statemachine/SessionProposals",
            "            sequence = 0;\n", "");
    }

    private static void reads()
    {
        add(25, "a new leader reads before its own entry is committed", "internal/consensus/ReadRounds",
            "isReady = state.log.termAt(state.commitIndex()) == state.term();", "isReady = true;");
        add(26, "a read is confirmed by an earlier round", "internal/consensus/ReadRounds",
            "rounds[slot] = replicators.sendHeartbeats(false);", "rounds[slot] = replicators.answeredRound();");
        add(26, "a follower takes the answer to an earlier question", "internal/consensus/ReadIndex",
            "if (NONE == requestId || reply.requestId != requestId || reply.runId != state.config.runId)",
            "if (NONE == requestId)");
        add(26, "a read is answered though leadership has moved", "internal/replica/PendingReads",
            "        if (LOST == verdictIndexes[slot])\n", "        if (false)\n");
        add(27, "a lease outlives what voters promise", "internal/consensus/RaftConfig",
            "return electionTimeoutMinNs - leaseMarginNs();", "return 2 * electionTimeoutMaxNs;");
        add(27, "a leader that hears a majority has a lease", "internal/consensus/ReadRounds",
            "replicators.answeredAgeNs() >= state.config.readLeaseNs()",
            "replicators.reached(peer -> -peer.silentNs(), 0) < -state.config.electionTimeoutMaxNs");
        add(28, "a read does not wait until what it has to see is applied", "internal/replica/PendingReads",
            "if (!isLost && verdictIndexes[slot] > applier.appliedIndex())", "if (false)");
        add(28, "a read by lease does not wait until all is applied", "internal/replica/PendingReads",
            "if (leaseIndex >= 0 && leaseIndex <= applier.appliedIndex())", "if (leaseIndex >= 0)");
        add(26, "the age of a state is counted from when it was confirmed", "internal/replica/PendingReads",
            "onFresh(verdictSinceNs[slot]);",
            "onFresh(verdictSinceNs[slot] + raft.ageNs(verdictSinceNs[slot]));");
    }

    private static void leases()
    {
        add(27, "a lease is counted from answers, not from when was asked", "internal/consensus/ReadRounds",
            "replicators.answeredAgeNs() >= state.config.readLeaseNs()",
            "replicators.reached(peer -> -peer.silentNs(), 0) < -state.config.readLeaseNs()");
        MUTANTS.add(new Mutant("a lease goes on while its leader stands still", 27,
            "internal/consensus/Replicators", List.of(
            new Mutant.Edit("REMEMBERED - 1] = state.nowNs();", "REMEMBERED - 1] = state.listening.timeNs();"),
            new Mutant.Edit("state.ageNs(sentNs[", "(state.listening.timeNs() - sentNs["))));
        add(27, "a lease is kept though another was asked to stand", "internal/consensus/Handover",
            "        hasAsked = true;\n", "");
        MUTANTS.add(new Mutant("a read by lease is answered by a clock that was read before it", 27,
            "internal/replica/PendingReads", List.of(
                new Mutant.Edit("!isOutOfTime && arrived.consumerPosition() < arrivedBefore",
                    "!isOutOfTime && arrived.consumerPosition() < arrived.producerPosition()"),
                new Mutant.Edit("if (arrived.consumerPosition() >= arrivedBefore)", "if (false)"))));
        add(26, "a question that is asked again has its old number", "internal/consensus/ReadIndex",
            "requestId = ++lastRequestId;", "requestId = NONE == requestId ? ++lastRequestId : requestId;");
    }

    private static void snapshots()
    {
        MUTANTS.add(new Mutant("sessions are forgotten by a snapshot", 29, "internal/replica/StateLoad", List.of(
            new Mutant.Edit("        applier.sessions().readFrom(sessions, 0, sessionsLength);\n", ""),
            new Mutant.Edit("loaded.stateDigest() != applier.stateDigest()", "false"))));
        add(45, "a state is restored with the index before its own", "internal/replica/StateLoad",
            "applier.restore(loaded.index(),", "applier.restore(loaded.index() - 1,");
        add(45, "a snapshot holds what was applied after its index", "internal/table/SnapshotWalk",
            "frozenVersion = version;", "frozenVersion = Long.MAX_VALUE;");
        add(46, "snapshots of an index differ: the term of sessions is left out", "internal/statemachine/Sessions",
            "        clusterTimeNs = in.nextLong();\n        term = in.nextLong();\n",
            "        clusterTimeNs = in.nextLong();\n        in.nextLong();\n");
        add(46, "digests of different indexes are compared", "internal/consensus/SnapshotDigests",
            "put(memberId, index, digest);", "put(memberId, 0L, digest);");
        add(47, "the log is given up below a snapshot that is not there yet", "internal/replica/Retention",
            "final long end = store.newest().index() + 1;", "final long end = log.durableIndex() + 1;");
        add(47, "the newest snapshot is given up in place of the oldest", "internal/snapshot/SnapshotStore",
            "final SnapshotManifest old = snapshots.get(i);",
            "final SnapshotManifest old = snapshots.getLast();");
    }

    private static void snapshotFiles()
    {
        add(42, "chunks of a snapshot are not synced", "internal/snapshot/SnapshotOutput",
            "        part.file().fsync();\n        for (int chunk", "        for (int chunk");
        add(42, "a snapshot's manifest is not synced", "internal/snapshot/SnapshotStore",
            "            file.write(0, SnapshotManifest.FILE_LENGTH);\n            file.fsync();\n",
            "            file.write(0, SnapshotManifest.FILE_LENGTH);\n");
        add(42, "a snapshot's name is not made durable", "internal/snapshot/SnapshotStore",
            "        storage.rename(newName, name);\n        storage.fsyncDirectory();\n",
            "        storage.rename(newName, name);\n");
        add(42, "what is received is installed before it is durable", "internal/replica/SnapshotExchange",
            "        if (isFinishing)\n        {\n            return State.FINISHING;",
            "        if (isFinishing)\n        {\n            return State.DURABLE;");
    }

    private static void snapshotTransfer()
    {
        add(41, "a snapshot is installed over a log of another history", "internal/replica/SnapshotExchange",
            "if (!current.isIn(log))", "if (log.lastIndex() < manifest.index())");
        MUTANTS.add(new Mutant("a node starts with a snapshot and a log of another history", 41,
            "internal/replica/SnapshotStart",
            "if (index > 0 && !isIn(newest, log))",
            "if (index > 0 && log.lastIndex() < index)").huntedBy("internal.replica.ReplicaSnapshotTest"));
        add(41, "a log that holds a snapshot's last entry is dropped", "internal/replica/SnapshotExchange",
            "if (!current.isIn(log))", "if (true)");
        add(43, "a transfer that makes no progress is waited for", "internal/consensus/SnapshotSender",
            "if (state.nowNs() - progressNs > stallNs())", "if (false)");
        add(44, "a snapshot is installed that is older than the state", "internal/consensus/SnapshotReceiver",
            "        if (snapshot.index() <= state.commitIndex())\n", "        if (false)\n");
        add(44, "a status of an earlier transfer counts", "internal/consensus/SnapshotSender",
            "if (null == stream || status.attempt != attempt || status.index != stream.index())",
            "if (null == stream)");
    }

    private static void members()
    {
        add(32, "members change before an entry of the leader's term is committed",
            "internal/consensus/RaftState",
            "return membership.index() <= commitIndex && log.termAt(commitIndex) == term;",
            "return membership.index() <= commitIndex;");
        add(32, "members change without a joint configuration", "internal/consensus/ConfigurationChange",
            "return append(isSameQuorum ? target : current.joinedWith(target));", "return append(target);");
        add(33, "members change before the last change is committed", "internal/consensus/RaftState",
            "return membership.index() <= commitIndex && log.termAt(commitIndex) == term;",
            "return log.termAt(commitIndex) == term;");
        add(34, "who the members are is forgotten at a start", "internal/consensus/RaftState",
            "        readConfigurations(Math.max(log.firstIndex(), membership.index() + 1));\n", "");
        add(34, "a configuration stays in force though its entry is truncated", "internal/consensus/RaftState",
            "if (membership.onTruncated(index))", "if (false)");
        add(35, "a joint configuration is left by who began it or by nobody", "internal/consensus/ConfigurationChange",
            "if (!state.isSettled() || appender.isHoldingBack())",
            "if (!state.isSettled() || appender.isHoldingBack() || begunIndex != state.membership.index())");
        add(36, "a snapshot's members are passed over", "internal/consensus/SnapshotReceiver",
            "            state.membership.reset(snapshot.index(), snapshot.configuration());\n", "");
        add(36, "a snapshot tells of members who came later", "internal/consensus/Membership",
            "return indexes[0] <= index && at(index).voters().length > 0;", "return at(index).voters().length > 0;");
        add(36, "a snapshot tells of members who are not committed", "internal/replica/ReplicaSnapshots",
            "members = raft.configurationAt(index);",
            "members = null == raft.configurationAt(index) ? null : raft.configuration();");
        add(37, "the new voters of a joint configuration decide alone", "internal/consensus/Membership",
            "return current.isJoint() ?\n            Math.min(reached, reachedBy(current.oldVoters(), oldVoterMask, " +
            "values, own)) : reached;", "return reached;");
        MUTANTS.add(new Mutant("the new voters of a joint configuration elect alone", 37,
            "internal/consensus/Membership",
            "(!current.isJoint() || isMajorityOf(current.oldVoters(), oldVoterMask, yes, own));", "true;")
            .huntedBy("internal.consensus.ScenarioHunt"));
    }

    private static void leaving()
    {
        add(38, "a newcomer votes before it has caught up", "internal/consensus/Reconfiguration",
            "if (!mayVote(i))", "if (false)");
        add(39, "a leader that votes no longer goes on", "internal/consensus/Leadership",
            "if (changes.isRemoved())", "if (false)");
        add(23, "nothing is known of a member who was one before in this term", "internal/consensus/Replicators",
            "after[i] = ofThisTerm.get(id);", "after[i] = null;");
        MUTANTS.add(new Mutant("a voter knows nobody but its own members", 9, "internal/consensus/Election",
            "isUpToDate(request) && eligibility.mayVoteFor(request.lastTerm, request.lastIndex);",
            "isUpToDate(request) && eligibility.mayVoteFor(request.lastTerm, request.lastIndex) &&\n" +
            "            state.membership.current().isVoter(fromId);").huntedBy("internal.consensus.ScenarioHunt"));
        add(11, "members change while leadership is handed over", "internal/consensus/ConfigurationChange",
            "if (appender.isHoldingBack() || isUpgradeDue())", "if (isUpgradeDue())");
        add(11, "a transfer of leadership is never given up", "internal/consensus/Handover",
            "if (NO_TARGET != target && state.nowNs() - deadlineNs >= 0)", "if (false)");
    }

    private static void clusters()
    {
        add(40, "an older copy of a directory goes on as if it were none", "internal/consensus/RunIds",
            "if (!isOnDirectory(known, introduction.knownRunNumber) && copies.onOlderCopy())", "if (false)");
        add(40, "a member accepts any new run of another member", "internal/consensus/RunIds",
            "return 0 == peer.runId || (peer.isOtherSettled && !state.isPresent(peer));", "return true;");
        add(40, "a new cluster does not wait for silent members", "internal/consensus/Bootstrap",
            " && 0 == nowSilent.length;", "; startNs = state.nowNs() - state.config.bootstrapTimeoutNs;");
        MUTANTS.add(new Mutant("a new member forgets that there is a cluster", 40, "internal/consensus/Bootstrap",
            "if (0 != state.memory.foundIdentity() || 0 != state.identity())", "if (false)").huntedBy("mix-ups"));
        add(40, "a new version begins before all members know it", "internal/consensus/ClusterLimits",
            "Math.min(least, peer.rulesVersion) : 0;", "Math.min(least, peer.rulesVersion) : least;");
        add(40, "the state machine version of a snapshot is passed over", "internal/replica/StateLoad",
            "        applier.appliedLimits().applyRulesVersion(agreed, input.manifest().index());\n", "");
        add(40, "members begin a cluster though their settings differ", "internal/consensus/Bootstrap",
            "isPossible = 0 == nowDifferent.length &&", "isPossible =");
    }

    private static void liveness()
    {
        add(4, "a candidate that asks again is refused", "internal/consensus/Election",
            "(HardStateStore.NO_VOTE == state.votedFor() || fromId == state.votedFor());",
            "HardStateStore.NO_VOTE == state.votedFor();");
        add(7, "a higher term in an answer is not obeyed", "internal/consensus/Raft",
            "            election.follow(message.term, RaftListener.NO_LEADER);\n", "");
        add(10, "a node that stood still takes the others for silent", "internal/consensus/ListeningClock",
            "timeNs += heartbeatNs;", "timeNs += lengthNs;");
        add(6, "a node that stands is not refused by those who hear a leader", "internal/consensus/Election",
            "final boolean isRefusedForRecentLeader = term > state.term() && isElectable && hasRecentLeader();",
            "final boolean isRefusedForRecentLeader = false;");
    }

    private static void timers()
    {
        add(45, "a timer that has fired stays pending", "internal/statemachine/Timers",
            "        byDeadline.remove(deadlineNs, timerId);\n", "");
        add(45, "a timer is lost", "internal/statemachine/Timers",
            "        add(timerId, deadlineNs);\n        frozen",
            "        if (0 != (timerId & 7)) { add(timerId, deadlineNs); }\n        frozen");
        add(45, "a timer fires before its deadline", "internal/statemachine/CommandApplier",
            "timers.earliestNs() <= cursor.clusterTimeNs())\n        {\n            state",
            "timers.earliestNs() <= cursor.clusterTimeNs() + 1_000_000)\n        {\n            state");
        add(46, "a snapshot has the timers as they are when it is written", "internal/statemachine/FrozenTimers",
            "return isOpen && !isWalked && timerId >= nextId;", "return false;");
        add(46, "timers of a snapshot are added to those before", "internal/statemachine/CommandApplier",
            "        timers.clear();\n", "");
        add(46, "timers fire in another order after a restored snapshot", "internal/statemachine/Timers",
            "add(timerId, buffer.getLong(offset + at + Long.BYTES, LITTLE_ENDIAN));",
            "add(timerId, buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN));");
        MUTANTS.add(new Mutant("a member goes by its own timer limit", 71, "internal/replica/Replica", List.of(
            new Mutant.Edit("private final int applyLimit;", "private final int applyLimit; private int own;"),
            new Mutant.Edit("config.timerCapacity = limits", "config.timerCapacity = own = limits"),
            new Mutant.Edit("final long toIndex =",
                "applier.appliedLimits().applyLimits(raft.configuration().withHeapLimits(own, 1));" +
                "final long toIndex ="))));
        add(71, "a snapshot does not bring the timer limit", "internal/replica/StateLoad",
            "applier.appliedLimits().applyLimits(agreed);",
            "applier.appliedLimits().applyLimits(Configuration.NONE.withStateLimit(agreed.stateLimit()));");
    }

    private static void witnesses()
    {
        add(40, "witnesses: a copy does not wait for them", "internal/consensus/OldCopyCheck",
            " || state.memory.isCopy();", ";");
        add(40, "witnesses: a copy votes for a log without their entries", "internal/consensus/OldCopyCheck",
            "null == answer || answer.isCoveredBy(lastTerm, lastIndex) ||", "true ||");
        add(40, "witnesses: a copy believes any leader", "internal/consensus/OldCopyCheck",
            "isLeaderConfirmed || haveAllAnswered()", "state.hasLeader() || haveAllAnswered()");
        add(40, "witnesses: a new directory believes any leader", "internal/consensus/Doubt",
            "&& !isClusterFound ", "&& false ");
        add(40, "suspension: members in doubt confirm reads", "internal/consensus/Replicators",
            "replicator -> replicator.confirmedRound", "replicator -> replicator.heartbeatSequence");
        add(63, "suspension: a lease outlasts it", "internal/consensus/RaftState",
            "hasJumped = true;", "hasJumped = false;");
    }
}
