package io.ukehi.internal.cli.kv;

import io.ukehi.internal.os.TextFile;
import io.ukehi.kv.KvCodec;
import io.ukehi.kv.KvTransaction;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.json.JSONException;
import org.json.JSONObject;
import org.json.JSONTokener;

/** Reads the input of {@code ukehi import}. Refuses what the import would not store as its author meant it. */
final class ImportReader
{
    private static final long MAX_TTL_MS = TimeUnit.NANOSECONDS.toMillis(KvTransaction.MAX_TTL_NS);
    /** What our own commands print. A version belongs to the cluster that has given it. */
    private static final Set<String> OWN_FIELDS =
        Set.of("key", "keyBase64", "value", "valueBase64", "ttlMs", "version", "lock");
    private static final Set<String> FOREIGN_TIME_LIMITS = Set.of("ttl", "pttl", "expireat", "expiration");
    private static final int MAX_NAMED_FIELDS = 20;
    private static final String CONVERT = ". Convert the file with jq: see \"Import\" in the manual's page " +
        "\"The key-value store\"";
    private static final String CONVERT_OR_REMOVE =
        CONVERT + ". If the entries are right as they are, remove that name";

    /** An object of the input. Its time to live is 0 if it does not expire. */
    record Entry(long line, byte[] key, byte[] value, long ttlNs)
    {
    }

    private final BufferedReader in;
    private JSONTokener rest = new JSONTokener("");
    private long lineCount;
    /** The database of Redis from which the entries come; null until one names it. */
    private Object database;
    /** The fields that the import does not store, with the first line that has each. */
    private final Map<String, Long> ignoredFields = new TreeMap<>();
    private long lockCount;

    ImportReader(final InputStream input) throws IOException
    {
        in = TextFile.reader(input);
    }

    /**
     * The next entry, or null at the end. Skips locks, which {@code ukehi scan} prints too.
     *
     * @throws IllegalStateException with the line and the cause, if the input is wrong.
     */
    Entry next() throws IOException
    {
        try
        {
            while (findObject())
            {
                final JSONObject object = readObject();
                final Entry entry = entry(object);
                if (!object.optBoolean("lock"))
                {
                    noteIgnoredFields(object);
                    return entry;
                }
                lockCount++;
            }
            return null;
        }
        catch (final JSONException | IllegalArgumentException ex)
        {
            throw new IllegalStateException(
                "line " + lineCount + " is not as \"ukehi export\" prints it: " + ex.getMessage(), ex);
        }
    }

    private void noteIgnoredFields(final JSONObject object)
    {
        for (final String name : object.keySet())
        {
            // Of a text and its Base64, the import takes the Base64.
            final boolean isKnown = OWN_FIELDS.contains(name) && !object.has(name + "Base64");
            // A time limit of another store has been refused, unless it says "none" or stands beside "ttlMs".
            final boolean isEmpty = object.isNull(name) || FOREIGN_TIME_LIMITS.contains(name.toLowerCase(Locale.ROOT));
            if (!isKnown && !isEmpty && ignoredFields.size() < MAX_NAMED_FIELDS)
            {
                ignoredFields.putIfAbsent(name, lineCount);
            }
        }
    }

    /** What the input has had so far that the import does not store, as sentences for people. */
    List<String> omissions()
    {
        final List<String> omissions = new ArrayList<>();
        if (!ignoredFields.isEmpty())
        {
            omissions.add("the import has ignored " + ignoredFields.entrySet().stream()
                .map(field -> JSONObject.quote(field.getKey()) + " (first in line " + field.getValue() + ")")
                .collect(Collectors.joining(", ", "", ignoredFields.size() < MAX_NAMED_FIELDS ? "" : " and more")) +
                ". It stores only keys and values, and a key expires only by \"ttlMs\"");
        }
        if (lockCount > 0)
        {
            omissions.add("the import has left out " + lockCount + (1 == lockCount ? " lock" : " locks") +
                ", because a lock belongs to a session of the other cluster");
        }
        return omissions;
    }

    private JSONObject readObject()
    {
        try
        {
            return new JSONObject(rest);
        }
        catch (final JSONException ex)
        {
            throw rest.end() ? new JSONException("its object does not end on this line. If the file is indented, " +
                "convert it with \"jq -c .\"", ex) : ex;
        }
    }

    /** Where two files were joined, a line may have two objects, and a byte order mark between them. */
    private boolean findObject() throws IOException
    {
        while (null != rest)
        {
            final char symbol = rest.nextClean();
            if ('{' == symbol)
            {
                rest.back();
                return true;
            }
            if (0 == symbol)
            {
                rest = readLine();
            }
            else if (TextFile.BYTE_ORDER_MARK != symbol && ',' != symbol && !Character.isWhitespace(symbol))
            {
                throw new JSONException(
                    '[' == symbol ? "it begins an array" + CONVERT : "it has text outside an object. Remove that text");
            }
        }
        return false;
    }

    /** Null at the end. */
    private JSONTokener readLine() throws IOException
    {
        final String text = in.readLine();
        if (null == text)
        {
            return null;
        }
        lineCount++;
        if (text.indexOf(0) >= 0)
        {
            throw new IllegalStateException("line " + lineCount + " is not in UTF-8, or has a zero byte. Convert the " +
                "file to UTF-8, for example with \"iconv -f windows-1252 -t utf-8\", or with \"-f utf-16le\" for " +
                "UTF-16 without a byte order mark. If it is compressed, unpack it");
        }
        // The parser reads each character alone, and a StringReader would take a lock for each.
        return new JSONTokener(Reader.of(text));
    }

    private Entry entry(final JSONObject object)
    {
        refuseForeign(object);
        if (object.has("type") && object.opt("db") instanceof final Integer number)
        {
            if (null != database && !database.equals(number))
            {
                throw new JSONException("it is from another database of Redis, whose keys may be the same" +
                    CONVERT_OR_REMOVE);
            }
            database = number;
        }
        final byte[] key = bytes(object, "key");
        final byte[] value = bytes(object, "value");
        if (0 == key.length || key.length > KvCodec.MAX_KEY_LENGTH || value.length > KvCodec.MAX_VALUE_LENGTH)
        {
            throw new JSONException("a key has 1 to " + KvCodec.MAX_KEY_LENGTH + " bytes, a value at most " +
                KvCodec.MAX_VALUE_LENGTH);
        }
        final long ttlMs = object.optLong("ttlMs");
        if (!object.isNull("ttlMs") && (ttlMs < 1 || ttlMs > MAX_TTL_MS || ttlMs != object.optDouble("ttlMs")))
        {
            throw new JSONException("\"ttlMs\" must be a whole number from 1 to " + MAX_TTL_MS);
        }
        return new Entry(lineCount, key, value, TimeUnit.MILLISECONDS.toNanos(ttlMs));
    }

    /** Other stores export "key" and "value" too, with another meaning. The names beside them show that. */
    private static void refuseForeign(final JSONObject object)
    {
        for (final String name : object.keySet())
        {
            final String cause = switch (name.toLowerCase(Locale.ROOT))
            {
                case "kvs", "create_revision", "mod_revision" ->
                    object.has("keyBase64") ? null : "is from etcd, which exports keys and values in Base64";
                case "flags" -> object.has("valueBase64") || !(object.opt(name) instanceof Number) ?
                    null : "is from Consul, which exports values in Base64";
                case final String limit when FOREIGN_TIME_LIMITS.contains(limit) ->
                    object.has("ttlMs") || object.isNull(name) || -1 == object.optLong(name) ||
                        0 == object.optDouble(name) ?
                        null : "is a time limit in an unknown unit, and the import reads only \"ttlMs\"";
                default -> null;
            };
            if (null != cause)
            {
                throw new JSONException("\"" + name + "\" " + cause + CONVERT_OR_REMOVE);
            }
        }
    }

    private static byte[] bytes(final JSONObject object, final String name)
    {
        if (object.has(name + "Base64"))
        {
            return Base64.getDecoder().decode(text(object, name + "Base64"));
        }
        final String text = text(object, name);
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        // A single surrogate has become a question mark.
        if (!text.equals(new String(bytes, StandardCharsets.UTF_8)))
        {
            throw new JSONException("half a character in the " + name);
        }
        return bytes;
    }

    private static String text(final JSONObject object, final String name)
    {
        if (object.opt(name) instanceof final String text)
        {
            return text;
        }
        throw new JSONException("\"" + name + "\" " +
            (object.isNull(name) ? "is missing or null" : "is not a text in quotation marks") + CONVERT);
    }
}
