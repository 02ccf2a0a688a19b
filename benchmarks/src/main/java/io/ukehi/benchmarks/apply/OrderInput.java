package io.ukehi.benchmarks.apply;

import static io.ukehi.benchmarks.apply.OrderTypes.DISTRICTS;

import io.ukehi.benchmarks.apply.OrderTypes.Address;
import io.ukehi.benchmarks.apply.OrderTypes.Command;
import io.ukehi.benchmarks.apply.OrderTypes.Credit;
import io.ukehi.benchmarks.apply.OrderTypes.Customer;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerId;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerRow;
import io.ukehi.benchmarks.apply.OrderTypes.Datum;
import io.ukehi.benchmarks.apply.OrderTypes.Delivery;
import io.ukehi.benchmarks.apply.OrderTypes.District;
import io.ukehi.benchmarks.apply.OrderTypes.DistrictId;
import io.ukehi.benchmarks.apply.OrderTypes.DistrictRow;
import io.ukehi.benchmarks.apply.OrderTypes.Item;
import io.ukehi.benchmarks.apply.OrderTypes.ItemRow;
import io.ukehi.benchmarks.apply.OrderTypes.Line;
import io.ukehi.benchmarks.apply.OrderTypes.Load;
import io.ukehi.benchmarks.apply.OrderTypes.Named;
import io.ukehi.benchmarks.apply.OrderTypes.NewOrder;
import io.ukehi.benchmarks.apply.OrderTypes.Numbered;
import io.ukehi.benchmarks.apply.OrderTypes.Order;
import io.ukehi.benchmarks.apply.OrderTypes.OrderId;
import io.ukehi.benchmarks.apply.OrderTypes.OrderRow;
import io.ukehi.benchmarks.apply.OrderTypes.OrderStatus;
import io.ukehi.benchmarks.apply.OrderTypes.Payment;
import io.ukehi.benchmarks.apply.OrderTypes.Stock;
import io.ukehi.benchmarks.apply.OrderTypes.StockId;
import io.ukehi.benchmarks.apply.OrderTypes.StockRow;
import io.ukehi.benchmarks.apply.OrderTypes.Wanted;
import io.ukehi.benchmarks.apply.OrderTypes.Warehouse;
import io.ukehi.benchmarks.apply.OrderTypes.WarehouseRow;
import io.ukehi.benchmarks.apply.OrderTypes.Who;
import io.ukehi.records.Codec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The first rows of one warehouse of {@link OrderEntry}, and the requests of its terminals. The seed is fixed. */
final class OrderInput
{
    private static final int FULL_ITEMS = 100_000;
    private static final int FULL_CUSTOMERS = 3000;
    private static final int WAREHOUSE = 1;
    /** A prime above the number of customers, so that its multiples give each customer one of the first orders. */
    private static final int BUYER_STRIDE = 7919;
    private static final String[] SYLLABLES = "BAR OUGHT ABLE PRI PRES ESE ANTI CALLY ATION EING".split(" ");
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final SplittableRandom random = new SplittableRandom(7);
    private final int items;
    private final int customers;
    private final int names;

    /** @param customers the number of customers in each district. */
    OrderInput(final int items, final int customers)
    {
        this.items = items;
        this.customers = customers;
        names = customers / 3;
    }

    static OrderInput ofFullWarehouse()
    {
        return new OrderInput(FULL_ITEMS, FULL_CUSTOMERS);
    }

    /** @param isMixed whether payments and deliveries come between the new orders. */
    Commands commands(final boolean isMixed)
    {
        final Codec<Command> codec = Codec.of(Command.class);
        return new Commands(OrderEntry::new, (number, buffer, offset) -> codec.encode(
            number < rowCount() ? new Load(List.of(row((int)number))) : isMixed ? anyCommand() : newOrder(),
            buffer, offset, 0));
    }

    int rowCount()
    {
        return 1 + DISTRICTS + 2 * items + 2 * DISTRICTS * customers;
    }

    /** The warehouse and its districts come first, then items, stocks, and customers in turn with orders. */
    Datum row(final int number)
    {
        if (0 == number)
        {
            return new WarehouseRow(
                WAREHOUSE, new Warehouse(text(6, 10), address(), in(0, 2000), 1000L * customers * DISTRICTS));
        }
        if (number <= DISTRICTS)
        {
            return new DistrictRow(new DistrictId(WAREHOUSE, number),
                new District(text(6, 10), address(), in(0, 2000), 1000L * customers, customers + 1));
        }
        final int item = number - DISTRICTS;
        if (item <= items)
        {
            return new ItemRow(item, new Item(in(1, 10_000), text(14, 24), in(100, 10_000), data()));
        }
        if (item <= 2 * items)
        {
            final List<String> info = Stream.generate(() -> text(24, 24)).limit(DISTRICTS).toList();
            return new StockRow(new StockId(WAREHOUSE, item - items), new Stock(in(10, 100), info, 0, 0, 0, data()));
        }
        final int rest = item - 2 * items - 1;
        final int district = 1 + rest / 2 / customers;
        final int inDistrict = 1 + rest / 2 % customers;
        return 0 == rest % 2 ? customer(district, inDistrict) : firstOrder(district, inDistrict);
    }

    private Datum customer(final int d, final int c)
    {
        return new CustomerRow(new CustomerId(WAREHOUSE, d, c), new Customer(
            text(8, 16), "OE", c <= names ? name(c - 1) : anyName(), address(), text(16, 16), START,
            1 == in(1, 10) ? Credit.BAD : Credit.GOOD, 5_000_000, in(0, 5000), -1000, 1000, 1, 0, text(300, 500)));
    }

    private Datum firstOrder(final int d, final int o)
    {
        final Optional<Instant> delivered = o <= customers * 7 / 10 ? Optional.of(START) : Optional.empty();
        final List<Line> lines = Stream.generate(() ->
            new Line(in(1, items), WAREHOUSE, delivered, 5, delivered.isPresent() ? 0 : in(1, 999_999), text(24, 24)))
            .limit(in(5, 15)).toList();
        return new OrderRow(new OrderId(WAREHOUSE, d, o), new Order(
            1 + o * BUYER_STRIDE % customers, START, delivered.map(time -> in(1, 10)), lines.size(), true), lines);
    }

    Command anyCommand()
    {
        final int kind = in(1, 92);
        final int d = in(1, DISTRICTS);
        return kind <= 45 ? newOrder() :
            kind <= 88 ? new Payment(WAREHOUSE, d, who(d), in(100, 500_000)) : new Delivery(WAREHOUSE, in(1, 10));
    }

    OrderStatus anyQuery()
    {
        return new OrderStatus(who(in(1, DISTRICTS)));
    }

    /** One order in a hundred ends with an unknown item, so that the state machine must undo its changes. */
    private NewOrder newOrder()
    {
        final List<Wanted> lines = new ArrayList<>();
        for (int left = in(5, 15); left > 0; left--)
        {
            final int item = 1 == left && 1 == in(1, 100) ? items + 1 : skewed(8191, 1, items);
            lines.add(new Wanted(item, WAREHOUSE, in(1, 10)));
        }
        return new NewOrder(WAREHOUSE, in(1, DISTRICTS), skewed(1023, 1, customers), lines);
    }

    private Who who(final int d)
    {
        return in(1, 100) <= 60 ?
            new Named(WAREHOUSE, d, anyName()) : new Numbered(new CustomerId(WAREHOUSE, d, skewed(1023, 1, customers)));
    }

    private int in(final int lowest, final int highest)
    {
        return random.nextInt(lowest, highest + 1);
    }

    /** Some numbers come far more often than others, because random bits of the mask are set in each. */
    private int skewed(final int mask, final int lowest, final int highest)
    {
        return ((in(0, mask) | in(lowest, highest)) + 42) % (highest - lowest + 1) + lowest;
    }

    private String anyName()
    {
        return name(skewed(255, 0, names - 1));
    }

    private static String name(final int number)
    {
        return SYLLABLES[number / 100] + SYLLABLES[number / 10 % 10] + SYLLABLES[number % 10];
    }

    private String data()
    {
        return 1 == in(1, 10) ? text(9, 21) + "ORIGINAL" + text(9, 21) : text(26, 50);
    }

    private Address address()
    {
        return new Address(text(10, 20), text(10, 20), text(10, 20), text(2, 2), in(1000, 9999) + "11111");
    }

    private String text(final int shortest, final int longest)
    {
        final char[] text = new char[in(shortest, longest)];
        for (int i = 0; i < text.length; i++)
        {
            text[i] = (char)in('a', 'z');
        }
        return new String(text);
    }
}
