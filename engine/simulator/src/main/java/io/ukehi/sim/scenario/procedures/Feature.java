package io.ukehi.sim.scenario.procedures;

/** What a cluster of {@link Procedures} may have or go through. It draws each one independently of the others. */
enum Feature
{
    /** The state machine gives the engine no digest. */
    NO_DIGEST,
    /** A wrapper throws, before or after it has passed a command on. */
    WRAPPER,
    /** A command that throws fails alone. */
    FAILS_ALONE,
    /** The operator holds the state machine version, rolls out a build, and raises the version. */
    VERSIONS,
    /** The operator changes the past, and accepts the difference. */
    ACCEPT,
    /** The operator passes over an entry when a message advises that. */
    SKIP,
    /** The client's commands have request keys, and it repeats some. */
    KEYS,
    ARCHIVE,
    /** The disks have just enough room, and another program fills one now and then. */
    TIGHT_DISKS,
    /** The members do not fsync their logs. */
    ASYNC,
    /** Members join, leave and are replaced. */
    MEMBERS,
    /** Snapshots of a stopped member are damaged. */
    DAMAGED_SNAPSHOTS,
    /** The transfer of a snapshot takes longer than the leader keeps log for an absent member. */
    SLOW_TRANSFERS
}
