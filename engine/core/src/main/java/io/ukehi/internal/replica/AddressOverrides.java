package io.ukehi.internal.replica;

import io.ukehi.internal.log.AddressFile;
import io.ukehi.internal.raft.Configuration;
import io.ukehi.internal.storage.Storage;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * New addresses of members that the log does not have yet. If all machines restart with new addresses, no leader can be
 * elected that would write them into the log.
 * <p>
 * An override applies to every configuration that the log held when it was made, and to later ones that still have the
 * old endpoint. A later configuration with another endpoint replaces it. Endpoints are
 * {@code HOST:PEERPORT:CLIENTPORT}. A value.
 */
public final class AddressOverrides
{
    /** No overrides: the addresses in the log apply. */
    public static final AddressOverrides NONE = new AddressOverrides(0, Map.of());

    private final long lastIndex;
    private final Map<Integer, Change> changes;

    private record Change(String before, String after)
    {
    }

    private AddressOverrides(final long lastIndex, final Map<Integer, Change> changes)
    {
        this.lastIndex = lastIndex;
        this.changes = changes;
    }

    /**
     * Overrides of a configuration.
     *
     * @param current   newest one.
     * @param lastIndex last index of the log. Later configurations replace the overrides.
     * @param endpoints new endpoints by member id. Other nodes and unchanged endpoints are ignored.
     */
    public static AddressOverrides of(
        final Configuration current, final long lastIndex, final Map<Integer, String> endpoints)
    {
        final Map<Integer, Change> changes = new HashMap<>();
        for (final int id : current.members())
        {
            final String after = endpoints.getOrDefault(id, current.endpoint(id));
            if (!after.equals(current.endpoint(id)))
            {
                changes.put(id, new Change(current.endpoint(id), after));
            }
        }
        return new AddressOverrides(lastIndex, changes);
    }

    /** Reads the overrides that {@link #store} has written; {@link #NONE} if there are none. */
    public static AddressOverrides load(final Storage storage)
    {
        final AddressFile.Content content = AddressFile.read(storage);
        if (null == content)
        {
            return NONE;
        }
        final Map<Integer, Change> changes = new HashMap<>();
        content.text().lines().forEach(line ->
        {
            final String[] parts = line.split(" ", 3);
            changes.put(Integer.parseInt(parts[0]), new Change(parts[2], parts[1]));
        });
        return new AddressOverrides(content.index(), changes);
    }

    /** Writes the overrides to a data directory, and replaces earlier ones; durable on return. */
    public void store(final Storage storage)
    {
        if (isEmpty())
        {
            AddressFile.delete(storage);
            return;
        }
        final StringJoiner text = new StringJoiner("\n");
        changes.forEach((id, change) -> text.add(id + " " + change.after + " " + change.before));
        AddressFile.write(storage, new AddressFile.Content(lastIndex, text.toString()));
    }

    public boolean isEmpty()
    {
        return changes.isEmpty();
    }

    /** Addresses of the members of a configuration at an index of the log, by id. */
    public Map<Integer, String> endpoints(final Configuration configuration, final long index)
    {
        final Map<Integer, String> endpoints = new HashMap<>();
        for (final int id : configuration.members())
        {
            final String known = configuration.endpoint(id);
            final Change change = changes.get(id);
            final boolean isOlder = null != change && (index <= lastIndex || change.before.equals(known));
            endpoints.put(id, isOlder ? change.after : known);
        }
        return endpoints;
    }

    /** Whether a configuration already has the right addresses. */
    public boolean isKnownTo(final Configuration configuration, final long index)
    {
        return endpoints(configuration, index).entrySet().stream()
            .allMatch(member -> member.getValue().equals(configuration.endpoint(member.getKey())));
    }

    /**
     * The configuration with the right addresses, which should replace this one in the log. It must not be joint. A
     * demoted voter keeps its old address until it is back, because a change would make it a learner for good.
     */
    public Configuration correct(final Configuration configuration, final long index)
    {
        Configuration corrected = configuration;
        for (final Map.Entry<Integer, String> member : endpoints(configuration, index).entrySet())
        {
            final int id = member.getKey();
            if (!member.getValue().equals(configuration.endpoint(id)) && !configuration.isDemoted(id))
            {
                corrected = configuration.isVoter(id) ?
                    corrected.plusVoter(id, member.getValue()) : corrected.plusLearner(id, member.getValue());
            }
        }
        return corrected;
    }
}
