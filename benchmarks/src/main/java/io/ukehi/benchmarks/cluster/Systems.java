package io.ukehi.benchmarks.cluster;

import io.aeron.driver.ThreadingMode;
import io.ukehi.benchmarks.cluster.AeronClusterSystem.Application;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The systems that can be put under load, by name. An instance lists the names for the help. */
final class Systems implements Iterable<String>
{
    /** The reference system, with which the others are compared. */
    static final String REFERENCE = "aeron-cluster";

    private static final Map<String, Function<String, EchoSystem>> BY_NAME = new LinkedHashMap<>();

    static
    {
        BY_NAME.put("aeron-echo", name -> new RawAeronSystem());
        BY_NAME.put("ukehi", name -> new UkehiSystem(name, Threading.NODE_THREAD));
        BY_NAME.put(NodeSystem.TITLE, name -> new NodeSystem());
        BY_NAME.put(UkehiSystem.SECURE, name -> new UkehiSystem(name, Threading.NODE_THREAD));
        BY_NAME.put(UkehiSystem.IPC, name -> new UkehiSystem(name, Threading.NODE_THREAD));
        BY_NAME.put("ukehi-driver-thread", name -> new UkehiSystem(name, Threading.DRIVER_THREAD));
        BY_NAME.put("ukehi-two-threads", name -> new UkehiSystem(name, Threading.MEMBERS_THREAD));
        BY_NAME.put("ukehi-one-thread", name -> new UkehiSystem(name, Threading.ONE_THREAD));
        BY_NAME.put(UkehiSystem.MAPPED, name -> new UkehiSystem(name, Threading.NODE_THREAD));
        BY_NAME.put(UkehiSystem.ARCHIVED, name -> new UkehiSystem(name, Threading.NODE_THREAD));
        BY_NAME.put(BridgedSystem.DIRECT, BridgedSystem::new);
        BY_NAME.put(BridgedSystem.GATEWAY, BridgedSystem::new);
        BY_NAME.put(REFERENCE, name -> new AeronClusterSystem(List.of(), ThreadingMode.SHARED));
        BY_NAME.put("sofa-jraft", name -> new SofaJRaftSystem());
        BY_NAME.put("ratis", name -> new RatisSystem(name, true));
        BY_NAME.put("ratis-client", name -> new RatisSystem(name, false));
    }

    @Override
    public Iterator<String> iterator()
    {
        return names().iterator();
    }

    static List<String> names()
    {
        return List.copyOf(BY_NAME.keySet());
    }

    /** As {@link #named}, and also the systems that suit only the load of a {@link Comparison}. */
    static EchoSystem compared(final String name)
    {
        return switch (UkehiSystem.withoutSecurity(name))
        {
            case UkehiSystem.DEFAULT, UkehiSystem.IPC, UkehiSystem.READS, UkehiSystem.SUBSCRIBER ->
                new UkehiSystem(name, Threading.NODE_THREAD);
            case SharedClientSystem.ASYNC, SharedClientSystem.TYPED -> new SharedClientSystem(name);
            case BridgedSystem.DIRECT, BridgedSystem.GATEWAY -> new BridgedSystem(name);
            case RelaySystem.TITLE -> new RelaySystem(name);
            case EmbeddedSystem.TITLE -> new EmbeddedSystem(name);
            default -> comparedWithoutSecurity(name);
        };
    }

    private static EchoSystem comparedWithoutSecurity(final String name)
    {
        return switch (name)
        {
            case FloorSystem.TITLE -> new FloorSystem();
            case BookSystem.TITLE -> new BookSystem();
            case PackedEcho.TITLE -> new AeronClusterSystem(List.of(), ThreadingMode.SHARED, Application.PACKED_ECHO);
            case BookService.TITLE -> new AeronClusterSystem(List.of(), ThreadingMode.SHARED, Application.BOOK);
            default ->
            {
                if (!BY_NAME.containsKey(name))
                {
                    throw new IllegalArgumentException(
                        "there is no system " + name + ": \"ukehi bench compare --help\" lists those of --systems");
                }
                yield named(name);
            }
        };
    }

    static EchoSystem named(final String name)
    {
        final Function<String, EchoSystem> system = BY_NAME.get(name);
        if (null == system)
        {
            throw new IllegalArgumentException("there is no system " + name + "; there are " + names());
        }
        return system.apply(name);
    }
}
