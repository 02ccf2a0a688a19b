package io.ukehi.benchmarks.book;

/**
 * The messages of the {@link MatchingEngine}. Their lengths tell them apart, and their numbers are little-endian.
 * <pre>
 *              0       8       16        24         32         36           40         44           48     49
 *  order      | stamp | id    | account | price    | lifetime in ns        | quantity | instrument | side | rests |
 *  cancel     | stamp | id    | account | the client's own references      |
 *  ack        | stamp | id    | leaves, fills (4 bytes each) | status (1 byte, at 24) |
 *  execution  | maker | taker | account | price    | quantity | instrument |
 * </pre>
 * The stamp is that of the load generator, and the id is that of the order. An execution has the maker's account, and
 * one without a taker is an expiry.
 */
public final class BookMessages
{
    public static final int ORDER_LENGTH = 50;
    public static final int CANCEL_LENGTH = 40;
    public static final int ACK_LENGTH = 25;
    public static final int EXECUTION_LENGTH = 40;

    public static final int STAMP_OFFSET = 0;
    public static final int FILLS_OFFSET = 20;
    public static final int STATUS_OFFSET = 24;
    public static final int TAKER_OFFSET = 8;
    public static final int ID_OFFSET = 8;
    static final int ACCOUNT_OFFSET = 16;
    static final int PRICE_OFFSET = 24;
    static final int LIFETIME_OFFSET = 32;
    static final int QUANTITY_OFFSET = 40;
    static final int INSTRUMENT_OFFSET = 44;
    static final int SIDE_OFFSET = 48;
    static final int RESTS_OFFSET = 49;
    static final int LEAVES_OFFSET = 16;
    static final int MAKER_OFFSET = 0;
    static final int EXECUTED_QUANTITY_OFFSET = 32;
    static final int EXECUTED_INSTRUMENT_OFFSET = 36;

    /** The statuses of an ack. */
    public static final byte REFUSED = 0;
    static final byte RESTS = 1;
    static final byte DONE = 2;
    static final byte CANCELLED = 3;
    static final byte TOO_LATE = 4;

    /** The sides. */
    static final byte BUY = 0;
    static final byte SELL = 1;

    private BookMessages()
    {
    }
}
