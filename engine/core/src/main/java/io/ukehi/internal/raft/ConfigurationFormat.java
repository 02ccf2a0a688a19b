package io.ukehi.internal.raft;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.raft.Configuration.Cluster;
import io.ukehi.internal.raft.Configuration.Details;
import io.ukehi.internal.raft.Configuration.Versions;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The bytes of a {@link Configuration}, in entries and in snapshots.
 * <pre>
 *   0         1        2        3          4       8          16            24            28            36
 *  +---------+--------+--------+----------+-------+----------+-------------+-------------+-------------+- -
 *  | version | old    | voters | learners | rules | identity | state limit | timer limit | reply limit |
 *  | = 6     | voters |        |          | int32 | int64    | int64       | int32       | int64       |
 *  +---------+--------+--------+----------+-------+----------+-------------+-------------+-------------+- -
 *   36          44              52         54       56
 *  +-----------+---------------+----------+--------+--------------------+--------------------------------+
 *  | key limit | key retention | protocol | hold   | ids, int32 each:   | for each member, by rising id: |
 *  | int64     | int64         | uint16   | uint16 | old, new, learners | int64 log id, uint8 flags,     |
 *  |           |               |          | 0 or 1 |                    | uint16 length, ASCII endpoint  |
 *  +-----------+---------------+----------+--------+--------------------+--------------------------------+
 * </pre>
 * The field "rules" is the state machine version. Numbers are little-endian; the ids of each set rise. A set of old
 * voters that is not empty makes the configuration joint. Flag 1: a learner that votes again when it is back.
 * <p>
 * A configuration is written in the oldest version that can hold it, so that older members read it. Version 5 has no
 * protocol and no hold. Version 4 has no limits of timers, replies and keys either. Version 3 is version 4 with state
 * machine version 0. Version 2 has neither identity nor state limit. Version 1, which is only read, has no log ids and
 * no flags either.
 */
final class ConfigurationFormat
{
    private static final int VERSION = 6;
    private static final int VERSION_WITHOUT_PROTOCOL = 5;
    private static final int VERSION_WITHOUT_HEAP_LIMITS = 4;
    private static final int VERSION_WITHOUT_RULES = 3;
    private static final int VERSION_WITHOUT_IDENTITY = 2;
    private static final int VERSION_WITHOUT_LOG_IDS = 1;
    private static final int RULES_OFFSET = 4;
    private static final int IDENTITY_OFFSET = RULES_OFFSET + Integer.BYTES;
    private static final int STATE_LIMIT_OFFSET = IDENTITY_OFFSET + Long.BYTES;
    private static final int TIMER_LIMIT_OFFSET = STATE_LIMIT_OFFSET + Long.BYTES;
    private static final int REPLY_LIMIT_OFFSET = TIMER_LIMIT_OFFSET + Integer.BYTES;
    private static final int KEY_LIMIT_OFFSET = REPLY_LIMIT_OFFSET + Long.BYTES;
    private static final int KEY_RETENTION_OFFSET = KEY_LIMIT_OFFSET + Long.BYTES;
    private static final int PROTOCOL_OFFSET = KEY_RETENTION_OFFSET + Long.BYTES;
    private static final int HOLD_OFFSET = PROTOCOL_OFFSET + Short.BYTES;
    private static final int IDS_OFFSET = HOLD_OFFSET + Short.BYTES;
    private static final int IDS_OFFSET_WITHOUT_PROTOCOL = PROTOCOL_OFFSET;
    private static final int IDS_OFFSET_WITHOUT_HEAP_LIMITS = TIMER_LIMIT_OFFSET;
    private static final int IDS_OFFSET_WITHOUT_IDENTITY = IDENTITY_OFFSET;
    private static final int FLAGS_OFFSET = Long.BYTES;
    private static final int ENDPOINT_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    /** Length of a member's record without the characters of its endpoint. */
    private static final int MEMBER_LENGTH = ENDPOINT_OFFSET + Short.BYTES;
    private static final int FLAG_DEMOTED = 1;

    private ConfigurationFormat()
    {
    }

    /** See {@link Configuration#encodedLength()}. */
    static int length(final Configuration members)
    {
        int length = idsOffset(version(members)) +
            Integer.BYTES * (members.oldVoters().length + members.voters().length + members.learners().length);
        for (final int id : members.members())
        {
            length += MEMBER_LENGTH + members.endpoint(id).length();
        }
        return length;
    }

    private static int idsOffset(final int version)
    {
        return switch (version)
        {
            case VERSION -> IDS_OFFSET;
            case VERSION_WITHOUT_PROTOCOL -> IDS_OFFSET_WITHOUT_PROTOCOL;
            case VERSION_WITHOUT_HEAP_LIMITS, VERSION_WITHOUT_RULES -> IDS_OFFSET_WITHOUT_HEAP_LIMITS;
            default -> IDS_OFFSET_WITHOUT_IDENTITY;
        };
    }

    /** See {@link Configuration#encode}. */
    static int encode(final Configuration members, final MutableDirectBuffer buffer, final int offset)
    {
        final int[][] sets = {members.oldVoters(), members.voters(), members.learners()};
        final int version = version(members);
        buffer.setMemory(offset, idsOffset(version), (byte)0);
        buffer.putByte(offset, (byte)version);
        if (VERSION_WITHOUT_IDENTITY != version)
        {
            buffer.putInt(offset + RULES_OFFSET, members.rulesVersion(), LITTLE_ENDIAN);
            buffer.putLong(offset + IDENTITY_OFFSET, members.identity(), LITTLE_ENDIAN);
            buffer.putLong(offset + STATE_LIMIT_OFFSET, members.stateLimit(), LITTLE_ENDIAN);
        }
        if (version > VERSION_WITHOUT_HEAP_LIMITS)
        {
            buffer.putInt(offset + TIMER_LIMIT_OFFSET, members.timerLimit(), LITTLE_ENDIAN);
            buffer.putLong(offset + REPLY_LIMIT_OFFSET, members.replyLimit(), LITTLE_ENDIAN);
            buffer.putLong(offset + KEY_LIMIT_OFFSET, members.keys().limit(), LITTLE_ENDIAN);
            buffer.putLong(offset + KEY_RETENTION_OFFSET, members.keys().retentionNs(), LITTLE_ENDIAN);
        }
        if (version > VERSION_WITHOUT_PROTOCOL)
        {
            buffer.putShort(offset + PROTOCOL_OFFSET, (short)members.protocol(), LITTLE_ENDIAN);
            buffer.putShort(offset + HOLD_OFFSET, (short)(members.isRulesHeld() ? 1 : 0), LITTLE_ENDIAN);
        }
        int position = offset + idsOffset(version);
        for (int i = 0; i < sets.length; i++)
        {
            buffer.putByte(offset + 1 + i, (byte)sets[i].length);
            for (final int id : sets[i])
            {
                buffer.putInt(position, id, LITTLE_ENDIAN);
                position += Integer.BYTES;
            }
        }
        for (final int id : members.members())
        {
            buffer.putLong(position, members.logId(id), LITTLE_ENDIAN);
            buffer.putByte(position + FLAGS_OFFSET, (byte)(members.isDemoted(id) ? FLAG_DEMOTED : 0));
            buffer.putShort(position + ENDPOINT_OFFSET, (short)members.endpoint(id).length(), LITTLE_ENDIAN);
            position += MEMBER_LENGTH;
            position += buffer.putStringWithoutLengthAscii(position, members.endpoint(id));
        }
        return position - offset;
    }

    private static int version(final Configuration members)
    {
        if (ClusterVersion.UNKNOWN != members.protocol())
        {
            return VERSION;
        }
        if (Configuration.NO_TIMER_LIMIT != members.timerLimit() ||
            Configuration.NO_REPLY_LIMIT != members.replyLimit() || members.keys().areSet())
        {
            return VERSION_WITHOUT_PROTOCOL;
        }
        if (0 != members.rulesVersion())
        {
            return VERSION_WITHOUT_HEAP_LIMITS;
        }
        return 0 == members.identity() ? VERSION_WITHOUT_IDENTITY : VERSION_WITHOUT_RULES;
    }

    /** See {@link Configuration#decode}. */
    static Configuration decode(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < IDS_OFFSET_WITHOUT_IDENTITY)
        {
            return null;
        }
        final int version = buffer.getByte(offset);
        if (version < VERSION_WITHOUT_LOG_IDS || version > VERSION || length < idsOffset(version))
        {
            return null;
        }
        final Cluster cluster = decodeCluster(version, buffer, offset);
        if (null == cluster)
        {
            return null;
        }
        final int[][] sets = new int[3][];
        int position = idsOffset(version);
        for (int i = 0; i < sets.length; i++)
        {
            sets[i] = new int[buffer.getByte(offset + 1 + i) & 0xFF];
            if (position + sets[i].length * Integer.BYTES > length)
            {
                return null;
            }
            for (int j = 0; j < sets[i].length; j++)
            {
                sets[i][j] = buffer.getInt(offset + position, LITTLE_ENDIAN);
                position += Integer.BYTES;
            }
        }
        if (null != Configuration.fault(sets[0], sets[1], sets[2]))
        {
            return null;
        }
        final Map<Integer, Details> details = decodeDetails(
            sets, VERSION_WITHOUT_LOG_IDS != version, buffer, offset, position, length);
        return null == details ? null : new Configuration(sets[0], sets[1], sets[2], details, cluster);
    }

    /** Returns null if no member writes these values in this version. */
    private static Cluster decodeCluster(final int version, final DirectBuffer buffer, final int offset)
    {
        final int rules = buffer.getInt(offset + RULES_OFFSET, LITTLE_ENDIAN);
        if (version <= VERSION_WITHOUT_IDENTITY)
        {
            return 0 == rules ? Cluster.NONE : null;
        }
        final long identity = buffer.getLong(offset + IDENTITY_OFFSET, LITTLE_ENDIAN);
        final long stateLimit = buffer.getLong(offset + STATE_LIMIT_OFFSET, LITTLE_ENDIAN);
        final boolean hasHeapLimits = version > VERSION_WITHOUT_HEAP_LIMITS;
        final int timerLimit = hasHeapLimits ?
            buffer.getInt(offset + TIMER_LIMIT_OFFSET, LITTLE_ENDIAN) : Configuration.NO_TIMER_LIMIT;
        final long replyLimit = hasHeapLimits ?
            buffer.getLong(offset + REPLY_LIMIT_OFFSET, LITTLE_ENDIAN) : Configuration.NO_REPLY_LIMIT;
        final KeyTerms keys = !hasHeapLimits ? KeyTerms.NONE : new KeyTerms(
            buffer.getLong(offset + KEY_LIMIT_OFFSET, LITTLE_ENDIAN),
            buffer.getLong(offset + KEY_RETENTION_OFFSET, LITTLE_ENDIAN));
        final int protocol = VERSION == version ?
            buffer.getShort(offset + PROTOCOL_OFFSET, LITTLE_ENDIAN) : ClusterVersion.UNKNOWN;
        final int hold = VERSION == version ? buffer.getShort(offset + HOLD_OFFSET, LITTLE_ENDIAN) : 0;
        final boolean isOfVersion = switch (version)
        {
            case VERSION_WITHOUT_RULES -> 0 == rules;
            case VERSION_WITHOUT_HEAP_LIMITS -> 0 != rules;
            case VERSION_WITHOUT_PROTOCOL -> keys.areSet() || KeyTerms.NONE.equals(keys) &&
                (Configuration.NO_TIMER_LIMIT != timerLimit || Configuration.NO_REPLY_LIMIT != replyLimit);
            // After a later protocol, the log may have entries that this release would misread.
            default -> (keys.areSet() || KeyTerms.NONE.equals(keys)) && (0 == hold || 1 == hold) &&
                protocol >= ClusterVersion.WITH_CHECKS && protocol <= ClusterVersion.PRESENT;
        };
        final Versions versions = new Versions(protocol, rules, 1 == hold);
        return isOfVersion && rules >= 0 && stateLimit >= 0 && timerLimit > 0 && replyLimit > 0 ?
            new Cluster(identity, stateLimit, versions, timerLimit, replyLimit, keys) : null;
    }

    private static Map<Integer, Details> decodeDetails(
        final int[][] sets,
        final boolean hasDetails,
        final DirectBuffer buffer,
        final int offset,
        final int membersPosition,
        final int length)
    {
        final Configuration bare = new Configuration(sets[0], sets[1], sets[2], Map.of(), Cluster.NONE);
        final Map<Integer, Details> all = new TreeMap<>();
        final int headLength = hasDetails ? MEMBER_LENGTH : Short.BYTES;
        int position = membersPosition;
        for (final int id : bare.members())
        {
            final int textPosition = position + headLength;
            final int textLength = textPosition > length ?
                -1 : buffer.getShort(offset + textPosition - Short.BYTES, LITTLE_ENDIAN);
            if (textLength < 0 || textLength > Configuration.MAX_ENDPOINT_LENGTH || textPosition + textLength > length)
            {
                return null;
            }
            final String endpoint = buffer.getStringWithoutLengthAscii(offset + textPosition, textLength);
            final byte flags = hasDetails ? buffer.getByte(offset + position + FLAGS_OFFSET) : 0;
            if (!Configuration.isPrintable(endpoint) || 0 != (flags & ~FLAG_DEMOTED))
            {
                return null;
            }
            final long logId = hasDetails ? buffer.getLong(offset + position, LITTLE_ENDIAN) : Configuration.NO_LOG;
            all.put(id, new Details(endpoint, logId, 0 != flags));
            position = textPosition + textLength;
        }
        return position == length ? all : null;
    }
}
