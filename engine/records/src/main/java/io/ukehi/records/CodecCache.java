package io.ukehi.records;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Keeps one codec for each type, because the JIT compiles the method handles of each codec anew.
 * <p>
 * A {@link ClassValue} lets the type hold its codec, and with it Ukehi's class loader. A type of the JDK or of another
 * parent loader would keep that loader for ever. So for such types the cache holds the codec itself.
 */
final class CodecCache
{
    private final Function<Class<?>, Codec<?>> derive;
    private final Map<Class<?>, Codec<?>> ofParents = new ConcurrentHashMap<>();
    private final ClassValue<Codec<?>> ofOthers = new ClassValue<>()
    {
        @Override
        protected Codec<?> computeValue(final Class<?> type)
        {
            return derive.apply(type);
        }
    };

    CodecCache(final Function<Class<?>, Codec<?>> derive)
    {
        this.derive = derive;
    }

    Codec<?> get(final Class<?> type)
    {
        if (!isOfParent(type))
        {
            return ofOthers.get(type);
        }
        if (!ofParents.containsKey(type))
        {
            // Not within the map's lock: deriving may initialise a class that asks for another codec.
            ofParents.putIfAbsent(type, derive.apply(type));
        }
        return ofParents.get(type);
    }

    private static boolean isOfParent(final Class<?> type)
    {
        for (ClassLoader loader = CodecCache.class.getClassLoader(); null != loader; loader = loader.getParent())
        {
            if (loader.getParent() == type.getClassLoader())
            {
                return true;
            }
        }
        return false;
    }
}
