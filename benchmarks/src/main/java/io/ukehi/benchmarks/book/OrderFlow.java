package io.ukehi.benchmarks.book;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.ukehi.internal.checksum.XxHash64;
import org.agrona.MutableDirectBuffer;

/**
 * The commands of a client, as a function of their numbers, so that each system gets the same ones. Half are limit
 * orders near the middle price, 47 % cancel a recent one, and 3 % cross the spread and never rest. An order that is
 * neither filled nor cancelled expires after 100 to 200 ms, and so within a turn of a comparison.
 */
public final class OrderFlow
{
    public static final long MIN_LIFETIME_NS = 100_000_000L;
    public static final long MAX_LIFETIME_NS = 2 * MIN_LIFETIME_NS;

    private static final int MIDDLE = RestingOrders.TICKS / 2;
    /** The ticks between the middle and the furthest order. */
    private static final int REACH = 24;
    /** The cancels for so many orders follow them as a group, in another order. A power of two. */
    private static final int GROUP = 64;
    private static final int ACCOUNTS = 1000;

    private OrderFlow()
    {
    }

    /**
     * Writes a command without its stamp, and returns its length.
     *
     * @param number 1 or more. It is also the id of an order.
     */
    public static int encode(final long number, final MutableDirectBuffer command)
    {
        final long random = XxHash64.hash(number) >>> 1;
        final boolean rests = 1 == number % 2;
        if (!rests && random % 100 >= 6)
        {
            final long turn = Math.max(0, number / 2 - GROUP);
            putOrder(command, 2 * (turn ^ XxHash64.hash(turn / GROUP) & GROUP - 1) + 1);
            return BookMessages.CANCEL_LENGTH;
        }
        final byte side = (byte)(random >> 8 & 1);
        final long away = rests ? (random >> 12) % REACH : -REACH;
        putOrder(command, number);
        command.putLong(BookMessages.PRICE_OFFSET, MIDDLE + (BookMessages.BUY == side ? -away : away), LITTLE_ENDIAN);
        command.putLong(
            BookMessages.LIFETIME_OFFSET, MIN_LIFETIME_NS + (random >> 24) % MIN_LIFETIME_NS, LITTLE_ENDIAN);
        command.putInt(BookMessages.QUANTITY_OFFSET, 100 * (1 + (int)((random >> 28) % 10)), LITTLE_ENDIAN);
        command.putInt(
            BookMessages.INSTRUMENT_OFFSET, (int)((random >> 36) % RestingOrders.INSTRUMENTS), LITTLE_ENDIAN);
        command.putByte(BookMessages.SIDE_OFFSET, side);
        command.putByte(BookMessages.RESTS_OFFSET, (byte)(rests ? 1 : 0));
        return BookMessages.ORDER_LENGTH;
    }

    private static void putOrder(final MutableDirectBuffer command, final long id)
    {
        command.putLong(BookMessages.ID_OFFSET, id, LITTLE_ENDIAN);
        command.putLong(BookMessages.ACCOUNT_OFFSET, id % ACCOUNTS, LITTLE_ENDIAN);
    }
}
