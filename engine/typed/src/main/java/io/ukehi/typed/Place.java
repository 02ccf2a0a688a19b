package io.ukehi.typed;

import io.ukehi.internal.assertion.RefusalCause;
import io.ukehi.records.Codec;
import io.ukehi.statemachine.VersionNotInForceException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Where a machine writes: the keys or the values of a table, a type of messages, or replies. It reports each kind of
 * write that comes before its version once. It must not refuse such a write, because old members apply the command.
 * It also reports why a value has no encoding, because the reply to the caller cannot name the component.
 */
final class Place implements ObjIntConsumer<String>
{
    /** A client's input can cause refusals, and their messages may differ in a length or in an element's position. */
    private static final int MAX_REPORTED_CAUSES = 10;

    /** It goes into replies, so it must never change. */
    final String inReplies;

    private final String name;
    private final Encoder encoder;
    private final Set<String> reportedComponents = new HashSet<>();
    private final Set<String> reportedCauses = new HashSet<>();
    private boolean isDropReported;
    private boolean isRefusalReported;

    Place(final Encoder encoder, final String name)
    {
        this(encoder, name, name);
    }

    Place(final Encoder encoder, final String name, final String inReplies)
    {
        this.encoder = encoder;
        this.name = name;
        this.inReplies = inReplies;
    }

    /** A component with a value was left out. */
    @Override
    public void accept(final String component, final int since)
    {
        if (reportedComponents.add(component))
        {
            reportDropped("the component " + component + " in " + name, since, "Give it a value");
        }
    }

    /** A whole row or message was left out. */
    void onDropped(final int since)
    {
        if (!isDropReported)
        {
            isDropReported = true;
            reportDropped(name, since, "Write it");
        }
    }

    private void reportDropped(final String what, final int since, final String action)
    {
        encoder.services.report(new VersionNotInForceException(what + " was dropped, because it needs the state " +
            "machine version " + since + " and the version in force is " + encoder.version + ". " + action +
            " only if versionInForce() >= " + since, false));
    }

    <T> void onNotEncodable(final Codec<T> codec, final T value, final RuntimeException cause)
    {
        if (encoder.version >= codec.highestVersion() || !isEncodableLater(codec, value))
        {
            onNeverEncodable(cause);
        }
        else if (!isRefusalReported)
        {
            isRefusalReported = true;
            encoder.services.report(new VersionNotInForceException(name + " was refused at the state machine version " +
                encoder.version + ": " + cause.getMessage() + ". Ask versionInForce(), and do what the earlier build " +
                "did while it is lower", true));
        }
    }

    /** A value has no encoding at any version. The stack trace of the report shows the line that has written it. */
    void onNeverEncodable(final RuntimeException cause)
    {
        final String text = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
        if (reportedCauses.size() < MAX_REPORTED_CAUSES && reportedCauses.add(text))
        {
            encoder.services.report(new RefusalCause(name + " has no encoding, so it was refused: " + text +
                ". Check the value first. If a component may be null, declare it as an Optional", cause));
        }
    }

    private static <T> boolean isEncodableLater(final Codec<T> codec, final T value)
    {
        try
        {
            codec.encode(value);
            return true;
        }
        catch (final RuntimeException ignore)
        {
            return false;
        }
    }
}
