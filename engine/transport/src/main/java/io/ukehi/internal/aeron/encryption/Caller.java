package io.ukehi.internal.aeron.encryption;

import io.ukehi.internal.security.Credentials;
import io.ukehi.statemachine.ClientIdentity;

/**
 * The sender of a message to a member with security.
 *
 * @param identity the sender's identity; null if the message came unencrypted, which a member allows only while its
 *                 cluster switches security on or off.
 * @param process  the process for which answers are sealed: the number of a partner, or that of one of the constants.
 */
public record Caller(ClientIdentity identity, long process)
{
    public static final Caller PLAIN = new Caller(null, 0);
    /** A client on the member's own driver, which could do everything anyway. */
    public static final Caller LOCAL =
        new Caller(new ClientIdentity(Credentials.LOCAL_NAME, ClientIdentity.Role.ADMIN), -1);

    /** The alias of the channels on which members answer clients. */
    public static final String ALIAS = "ukehi-client";

    /** Whether it has a role, or one that includes it. */
    public boolean may(final ClientIdentity.Role role)
    {
        return null == identity || identity.role().includes(role);
    }

    /** Whether it may use what was opened by a client, which is null if that came plain. */
    public boolean mayActFor(final ClientIdentity owner)
    {
        return areSame(identity, owner);
    }

    /** Whether two identities have the same name, or one of them is null. */
    public static boolean areSame(final ClientIdentity one, final ClientIdentity other)
    {
        return null == one || null == other || one.name().equals(other.name());
    }

    /**
     * A channel whose publication is sealed for this caller alone, at any address.
     *
     * @param channel that ends with the {@link #ALIAS}.
     */
    public String answerChannel(final String channel)
    {
        return channel + ":" + process;
    }

    /** The process that the alias of a channel names; null for a channel to a member. */
    static Long processOf(final String alias)
    {
        return null != alias && alias.startsWith(ALIAS + ":") ?
            Long.valueOf(alias.substring(ALIAS.length() + 1)) : null;
    }
}
