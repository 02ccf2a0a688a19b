package io.ukehi.internal.security;

import io.ukehi.statemachine.ClientIdentity;
import java.util.ArrayList;
import java.util.List;

/**
 * Another process, with which this one has exchanged keys. It stays the same object when keys and certificates change.
 * The {@link Keyring} changes it under its lock; any thread reads the volatile fields.
 */
public final class Partner
{
    /** Names it within this process. */
    public final long number;
    public final String name;
    /**
     * The random number that the process chose at its start. Only the name is certified, so the two together tell
     * processes apart.
     */
    final long process;
    /** The newest comes last. */
    final List<DatagramKey.Opening> openingKeys = new ArrayList<>();
    /** When its keys were last dropped, or when it came. */
    long droppedNs = System.nanoTime();
    volatile ClientIdentity identity;
    /** The role that it has last granted to this process; null unless this process has asked it for keys. */
    volatile ClientIdentity.Role grantedRole;
    volatile DatagramKey.Sealing sealingKey;
    volatile DatagramKey.Opening newestOpeningKey;
    /** Whether another process with its name has come since the last key exchange, as after a restart. */
    volatile boolean isInDoubt;

    Partner(final long number, final String name, final long process)
    {
        this.number = number;
        this.name = name;
        this.process = process;
    }

    /** Its name and present role; null if it is no longer admitted. */
    public ClientIdentity identity()
    {
        return identity;
    }

    /** Null if nothing can be sent to it. */
    public DatagramKey.Sealing sealingKey()
    {
        return sealingKey;
    }

    /** A process that was forgotten comes back as another object. */
    public boolean isSameProcess(final Partner other)
    {
        return process == other.process && name.equals(other.name);
    }

    public boolean isMember()
    {
        final ClientIdentity present = identity;
        return null != present && ClientIdentity.Role.MEMBER == present.role();
    }

    /**
     * Whether it has answered at a member's address. Its certificate does not tell that, because a command-line client
     * may use that of a member.
     */
    boolean isPeer()
    {
        return null != grantedRole && isMember();
    }

    /** Time since a datagram or a key exchange. */
    long silenceNs(final long nowNs)
    {
        long silenceNs = Long.MAX_VALUE;
        for (final DatagramKey.Opening key : openingKeys)
        {
            silenceNs = Math.min(silenceNs, nowNs - key.usedNs);
        }
        return silenceNs;
    }

    /** Driver's thread. */
    boolean needsKeys(final long nowNs, final long renewalNs)
    {
        final DatagramKey sealing = sealingKey;
        final DatagramKey opening = newestOpeningKey;
        return isInDoubt || null == sealing || null == opening || nowNs - sealing.sinceNs > renewalNs ||
            Math.max(sealing.blocks, opening.blocks) > DatagramKey.RENEWAL_BLOCKS;
    }
}
