package io.ukehi.statemachine;

import java.util.Locale;

/**
 * The name and role of a client in a cluster with security. The member that the client talks to has checked the
 * client's certificate.
 *
 * @param name the name in the client's certificate. It is {@code local} for a client that uses a member's media driver
 *             or certificate.
 * @param role what the client may do.
 */
public record ClientIdentity(String name, Role role)
{
    /** The maximum length of a name, in bytes of UTF-8. */
    public static final int MAX_NAME_LENGTH = 200;

    /** Each role may do everything that the roles before it may do. */
    public enum Role
    {
        /** May send queries, subscribe, and read the status and the list of members. */
        READ,

        /** May also open sessions and send commands. */
        WRITE,

        /** May also send the requests of an operator. */
        ADMIN,

        /** May also take part in Raft and answer clients. */
        MEMBER;

        /** Whether this role may do everything that the other role may do. */
        public boolean includes(final Role other)
        {
            return compareTo(other) >= 0;
        }

        /** The role's name as certificates and the command line write it, such as {@code read}. */
        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
