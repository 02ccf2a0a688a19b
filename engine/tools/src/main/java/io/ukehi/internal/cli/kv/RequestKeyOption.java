package io.ukehi.internal.cli.kv;

import io.ukehi.internal.cli.common.Arguments;
import io.ukehi.kv.KvClient;
import io.ukehi.once.RequestKey;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option {@code --request-key} of the commands that write. */
final class RequestKeyOption
{
    /** Takes a key as the bytes that the user has typed. */
    static final class Converter implements CommandLine.ITypeConverter<RequestKey>
    {
        @Override
        public RequestKey convert(final String text)
        {
            try
            {
                return RequestKey.of(Arguments.bytes(text));
            }
            catch (final IllegalArgumentException ex)
            {
                throw new CommandLine.TypeConversionException(ex.getMessage());
            }
        }
    }

    @Option(
        names = "--request-key",
        paramLabel = "TEXT",
        converter = Converter.class,
        description = "Makes the write happen once: a retry with the same idempotency key changes nothing, and " +
            "prints the first result. See also \"ukehi settle\".")
    private RequestKey key;

    boolean isSet()
    {
        return null != key;
    }

    /** Makes one write, with the request key if there is one. */
    <T> T write(final KvClient store, final Function<KvClient, T> write)
    {
        return null == key ? write.apply(store) : store.once(key, write);
    }
}
