package io.ukehi.internal.records;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Function;
import org.agrona.collections.Int2ObjectHashMap;

/** Writes and reads a member of a sealed interface: its tag as a varint, and then the record or the constant. */
final class SealedCoder implements Coder
{
    private record Choice(int tag, int since, String name, Coder coder)
    {
    }

    private final Map<Class<?>, Choice> byClass = new IdentityHashMap<>();
    private final Int2ObjectHashMap<Choice> byTag = new Int2ObjectHashMap<>();

    /** Completes this coder. It is a second step, because a member's coder may refer to this one. */
    SealedCoder bind(final Shape.SealedOf shape, final Function<Shape, Coder> coders)
    {
        for (final Shape.Member member : shape.members())
        {
            final Class<?> type = member.shape().type();
            final Choice choice =
                new Choice(member.tag(), member.since(), type.getSimpleName(), coders.apply(member.shape()));
            byClass.put(type, choice);
            byTag.put(member.tag(), choice);
        }
        return this;
    }

    @Override
    public void write(final Output out, final Object value)
    {
        final Choice choice =
            byClass.get(value instanceof final Enum<?> constant ? constant.getDeclaringClass() : value.getClass());
        out.requireVersion(choice.since, choice.name);
        out.putUnsigned(choice.tag);
        try
        {
            choice.coder.write(out, value);
        }
        catch (final Fault fault)
        {
            throw fault.within("(" + choice.name + ")");
        }
    }

    @Override
    public Object read(final Input in)
    {
        final int tag = in.getUnsigned(Limits.MAX_TAG);
        final Choice choice = byTag.get(tag);
        if (null == choice || choice.since > in.version())
        {
            throw in.fault("a record has the tag " + tag + ", which this version does not know");
        }
        try
        {
            return choice.coder.read(in);
        }
        catch (final Fault fault)
        {
            throw fault.within("(" + choice.name + ")");
        }
    }
}
