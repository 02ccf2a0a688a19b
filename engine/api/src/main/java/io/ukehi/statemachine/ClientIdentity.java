package io.ukehi.statemachine;

import java.util.Locale;

/**
 * Who a client is, in a cluster with security. The member that the client talks to has checked its certificate.
 *
 * @param name from its certificate; {@code local} for a client with a member's media driver or certificate.
 * @param role what it may do.
 */
public record ClientIdentity(String name, Role role)
{
    /** Greatest length of a name in UTF-8, in bytes. */
    public static final int MAX_NAME_LENGTH = 200;

    /** Each role may do all that those before it may. Logs and snapshots keep a role as its ordinal. */
    public enum Role
    {
        /** Queries, subscriptions, the status and the list of members. */
        READ,

        /** Sessions and commands. */
        WRITE,

        /** Requests of operators. */
        ADMIN,

        /** Takes part in Raft, and answers clients. */
        MEMBER;

        /** Whether this role may do all that another one may. */
        public boolean includes(final Role other)
        {
            return compareTo(other) >= 0;
        }

        /** As in certificates and commands: {@code read}. */
        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
