package io.ukehi.records;

import io.ukehi.internal.os.TextFile;
import io.ukehi.internal.records.Comparison;
import io.ukehi.internal.records.Describer;
import io.ukehi.internal.records.Description;
import io.ukehi.internal.records.Format;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes the types that a state machine has in its log and its snapshots, and compares them with a stored
 * description. Call it from a unit test, and keep the file under version control:
 * <pre>{@code
 * Schema.of(new Wallet().rulesVersion())
 *     .with("commands", Codec.of(Command.class))
 *     .with("account keys", KeyCodec.of(String.class))
 *     .check(Path.of("src/test/resources/wallet.schema"));
 * }</pre>
 * The comparison sees types and names, but no meaning. It takes a new name in the place of an old one for a renaming,
 * and it does not notice that a constructor has become stricter. A schema is immutable.
 * <p>
 * The check updates the file after harmless changes, because a file that people had to update would not protect the
 * additions that they forgot to enter. So a test writes into the source tree, and takes each version that it has seen
 * for released.
 */
public final class Schema
{
    private final int version;
    private final SortedMap<String, Use> codecs;

    /** @param field null if it is unknown. */
    private record Use(Codec<?> codec, int since, String field)
    {
    }

    private Schema(final int version, final SortedMap<String, Use> codecs)
    {
        this.version = version;
        this.codecs = codecs;
    }

    /**
     * A schema without codecs.
     *
     * @param version the program's {@link io.ukehi.statemachine.StateMachine#rulesVersion()}. It counts even if no
     *                record mentions it, because a later addition needs a version that no released program knows.
     */
    public static Schema of(final int version)
    {
        if (version < 0)
        {
            throw new IllegalArgumentException("the version must be 0 or more, but is " + version);
        }
        return new Schema(version, new TreeMap<>());
    }

    /**
     * Returns this schema with one more codec. A codec that was not derived is described only as {@code custom}.
     *
     * @param name what the codec is used for, such as "commands". It must never change. It consists of words of ASCII
     *             letters, digits, dots, hyphens and underscores, with single spaces between them.
     * @throws IllegalArgumentException if the name is invalid or taken, or the codec has a higher version than this
     *                                  schema.
     */
    public Schema with(final String name, final Codec<?> codec)
    {
        return with(name, codec, 0);
    }

    /**
     * As {@link #with(String, Codec)}, for a codec that a later build has added, such as that of a new table.
     *
     * @param since the state machine version below which the program writes nothing with this codec.
     * @throws IllegalArgumentException also if that version is negative, or higher than that of this schema.
     */
    public Schema with(final String name, final Codec<?> codec, final int since)
    {
        if (since < 0 || since > version)
        {
            throw new IllegalArgumentException("the codec of " + name + " comes with the version " + since +
                ", but that must be from 0 to the state machine's rulesVersion(), which is " + version);
        }
        if (!name.matches(Description.ROOT_NAME) || codecs.containsKey(name))
        {
            throw new IllegalArgumentException("the name \"" + name + "\" is invalid or taken: give each codec its " +
                "own name of letters, digits and single spaces");
        }
        if (codec.highestVersion() > version)
        {
            throw new IllegalArgumentException("the codec of " + name + " has the version " + codec.highestVersion() +
                ", but the state machine has only " + version + ": raise its rulesVersion()");
        }
        final SortedMap<String, Use> more = new TreeMap<>(codecs);
        more.put(name, new Use(codec, since, null));
        return new Schema(version, more);
    }

    /**
     * Returns this schema with the name of the field that holds what a codec is used for, such as a table. The field
     * may be renamed, but its name must not move to another codec of the same or an earlier version.
     *
     * @throws IllegalArgumentException if this schema has no codec of that name, or the field's name is not one word.
     */
    public Schema inField(final String name, final String field)
    {
        final Use use = codecs.get(name);
        if (null == use || !field.matches("\\S+"))
        {
            throw new IllegalArgumentException("the field \"" + field + "\" of " + name + " needs a name without " +
                "spaces, and a codec that was added before");
        }
        final SortedMap<String, Use> named = new TreeMap<>(codecs);
        named.put(name, new Use(use.codec, use.since, field));
        return new Schema(version, named);
    }

    /**
     * Lists every change since a stored description that would misread old bytes, or make old and new members disagree.
     *
     * @param stored what {@link #toString()} returned for an earlier build.
     * @return a sentence for each such change, with its remedy. The list is empty if all changes are harmless.
     * @throws IllegalArgumentException if the text is no description.
     */
    public List<String> conflictsWith(final String stored)
    {
        return Comparison.conflicts(Description.parse(stored), description());
    }

    /**
     * Compares this schema with the description in a file. If the file does not exist, or if all changes are harmless,
     * it writes the file and fails once. So no build passes with a file that does not protect the newest additions.
     *
     * @throws AssertionError           if it has written the file, or with the list of {@link #conflictsWith(String)}.
     * @throws IllegalArgumentException if the file holds no description.
     * @throws UncheckedIOException     if the file cannot be read or written.
     */
    public void check(final Path file)
    {
        final String current = toString();
        try
        {
            if (Files.notExists(file))
            {
                Files.createDirectories(file.toAbsolutePath().getParent());
                Files.writeString(file, current);
                throw new AssertionError(file + " did not exist and has now been written: " +
                    "put it under version control, and run the test again");
            }
            final String stored = TextFile.read(file);
            final List<String> conflicts = conflictsWith(stored);
            if (!conflicts.isEmpty())
            {
                throw new AssertionError("these changes since " + file + " would misread old bytes, or make members " +
                    "disagree:\n- " + String.join("\n- ", conflicts) + "\nIf no cluster has ever run the types in " +
                    "that file, restore the file of your last release, or delete it if there was no release.");
            }
            if (!stored.equals(current))
            {
                Files.writeString(file, current);
                throw new AssertionError("the changes since " + file + " are harmless, and the file has now been " +
                    "updated: commit it, and run the test again");
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot read or write " + file, ex);
        }
    }

    /** The description: readable text that depends only on the version, and on the codecs' names, fields and types. */
    @Override
    public String toString()
    {
        return description().toString();
    }

    private Description description()
    {
        final SortedMap<String, Optional<Format>> formats = new TreeMap<>();
        codecs.forEach((name, use) -> formats.put(
            name, use.codec instanceof final DerivedCodec<?> derived ? Optional.of(derived.format) : Optional.empty()));
        final Description description = Describer.describe(version, formats, name -> codecs.get(name).since);
        codecs.forEach((name, use) ->
            Optional.ofNullable(use.field).ifPresent(field -> description.fields.put(name, field)));
        return description;
    }
}
