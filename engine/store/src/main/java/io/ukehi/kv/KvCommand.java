package io.ukehi.kv;

import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * A command of the key-value store as it is stored in the log, for programs that follow the log with a
 * {@code LogSubscriber}. Whether a {@code cas}, a {@code txn} or a lock command has changed anything depends on the
 * state. A {@link KvWatch} delivers all changes, also those of keys that expire.
 *
 * @param operation {@code put}, {@code delete}, {@code cas} and so on; {@code unknown} for a command that this version
 *                  cannot read.
 * @param key       the command's key; empty if it has none, or several as a {@code txn} has.
 * @param value     the value that the command writes; null if it writes none.
 * @param parts     the operations that a {@code txn} executes if all its conditions hold; empty for other commands.
 */
public record KvCommand(String operation, byte[] key, byte[] value, List<KvCommand> parts)
{
    private static final String[] OPERATIONS = {
        "unknown", "put", "get", "delete", "cas", "scan", "acquire", "renew", "release", "digest", "watch", "txn",
        "expiry"};

    /** Reads a command. */
    public static KvCommand read(final DirectBuffer buffer, final int offset, final int length)
    {
        final KvCommandDecoder decoder = new KvCommandDecoder();
        if (KvStatus.OK != decoder.wrap(buffer, offset, length) || decoder.op >= OPERATIONS.length)
        {
            return new KvCommand(OPERATIONS[0], new byte[0], null, List.of());
        }
        if (KvCodec.OP_TXN == decoder.op)
        {
            return new KvCommand(OPERATIONS[decoder.op], new byte[0], null, parts(buffer, offset, length));
        }
        return read(
            decoder.op, buffer, decoder.keyOffset, decoder.keyLength, decoder.valueOffset, decoder.valueLength);
    }

    private static KvCommand read(
        final int op,
        final DirectBuffer buffer,
        final int keyOffset,
        final int keyLength,
        final int valueOffset,
        final int valueLength)
    {
        final byte[] key = new byte[keyLength];
        buffer.getBytes(keyOffset, key);
        byte[] value = null;
        if (KvCodec.OP_PUT == op || KvCodec.OP_CAS == op)
        {
            value = new byte[valueLength];
            buffer.getBytes(valueOffset, value);
        }
        return new KvCommand(OPERATIONS[op], key, value, List.of());
    }

    private static List<KvCommand> parts(final DirectBuffer buffer, final int offset, final int length)
    {
        final KvTransactionDecoder transaction = new KvTransactionDecoder();
        final List<KvCommand> parts = new ArrayList<>();
        if (KvStatus.OK == transaction.wrap(buffer, offset, length, true))
        {
            transaction.toOperations(true);
            for (int i = 0; i < transaction.operationCount; i++)
            {
                transaction.nextOperation();
                parts.add(read(transaction.kind, buffer, transaction.keyOffset, transaction.keyLength,
                    transaction.valueOffset, transaction.valueLength));
            }
        }
        return List.copyOf(parts);
    }
}
