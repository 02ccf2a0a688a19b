package io.ukehi.internal.cli.bridge;

import java.util.EnumSet;
import java.util.Locale;

/** The kinds of findings, each with its usual remedy. Problems come first, and make the check fail. */
enum Verdict
{
    HANGS(true, "Let each callback return. If the service only needs more time, raise --timeout. A member that " +
        "stops waits 20 s at most"),
    INCOMPLETE(true, "Remove the cause, and run the check again. On a slow machine, raise --timeout"),
    NO_MESSAGES(true, "Name the directories of a member whose log has messages of clients"),
    DIFFERS_WITHOUT_RESTORE(true, "Use only the events and cluster.time(): no local clock, randomness, identity " +
        "hash code, file or other thread. Neither the state nor the content of a message may depend on the role or " +
        "the member's id"),
    DIFFERS_AFTER_RESTORE(true, "Write all of the state in onTakeSnapshot, and read all of it in onStart"),
    FORGETS_SESSIONS(true, "Rebuild the service's own list of sessions in onStart, from cluster.clientSessions(). " +
        "Until then, a member that has started from a snapshot does not serve these clients when it leads"),
    SNAPSHOT_CHANGES_STATE(true, "Let onTakeSnapshot only read the state. Members take snapshots at different " +
        "entries, so a change there sets them apart"),
    SNAPSHOTS_DIFFER(true, "Make the state depend only on the events, and read in onStart all that onTakeSnapshot " +
        "writes. A mere difference of order, as from a hash map, may be harmless: write in a fixed order to find out"),
    SNAPSHOT_EMPTY(true, "Write at least one message in onTakeSnapshot, or use ServiceBridge.withoutSnapshots(). " +
        "Without a snapshot a member keeps its whole log"),
    SNAPSHOT_FAILS(true, "Let onTakeSnapshot write the state and do nothing else. Without a snapshot a member " +
        "keeps its whole log"),
    EXCEPTION(true, "Correct the service, or catch the exception. A member goes on after most exceptions, but what " +
        "the service had left to do for that event is not done"),
    ONE_OBJECT(true, "Return a new service from each call. A member that gets the leader's snapshot needs one"),
    EXITS(true, "Leave the end of the process to the program that launches the node. A running member calls " +
        "onTerminate when it gets the leader's snapshot, and System.exit never returns within a shutdown hook"),
    UNSUPPORTED(true, "Do without it, or stay with Aeron Cluster. You can also set a part of the context yourself, " +
        "in the context that you give to the ServiceBridge"),
    RESTORE_NOT_SHOWN(false, "Leave automatic snapshots off until a run shows the restore"),
    ONLY_AS_LEADER(false, "That is allowed, but answers in flight are lost with the leader, and clients must recover " +
        "at onNewLeader. Keep the gateway's default, and do not use --hide-leader-changes. A follower writes the " +
        "check's snapshot, so these messages cannot show whether onTakeSnapshot changes the state: check that " +
        "yourself"),
    LEADERS_DIFFER(false, "That is allowed, because only the leader sends these messages. But they cannot show " +
        "whether the snapshot is whole. Let them depend only on the events to have that checked"),
    IGNORES_SESSIONS(false, "If the service keeps nothing for each session, change nothing. If it keeps something, " +
        "such as a list of sessions, rebuild that in onStart from cluster.clientSessions(). Until then, do not use " +
        "ServiceBridge.keepSessions()"),
    LEADER_DECIDES(false, "That works as on Aeron Cluster: the leader decides, and what is pending is lost with it. " +
        "Let a new leader make up for it in onNewLeadershipTermEvent. It is also allowed that a restored member " +
        "sets or cancels further timers"),
    MESSAGE_ORDER(false, "Each session gets the same messages. Use a fixed order before you use the gateway's " +
        "--hide-leader-changes, which needs the same order on all members"),
    WARNING(false, "A member goes on after a warning. See whether its cause would arise in production"),
    SNAPSHOT_ORDER(false, "That is harmless unless the service's behaviour depends on that order"),
    CLIENT(false, "Check that the client does what you expect"),
    NOT_CHECKED(false, "Check this in another way, or change the run so that it is covered");

    final boolean isProblem;
    final String remedy;

    Verdict(final boolean isProblem, final String remedy)
    {
        this.isProblem = isProblem;
        this.remedy = remedy;
    }

    boolean isAgainstSnapshot()
    {
        return isProblem ? !EnumSet.of(EXCEPTION, ONE_OBJECT, EXITS, UNSUPPORTED).contains(this) :
            RESTORE_NOT_SHOWN == this || LEADERS_DIFFER == this;
    }

    String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
