package io.ukehi.benchmarks.apply;

import io.ukehi.records.Tag;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The keys, rows, commands and replies of {@link OrderEntry}. Money is in cents, and rates are in ten-thousandths. The
 * components w, d, c and o are the numbers of a warehouse, a district, a customer and an order.
 */
final class OrderTypes
{
    static final int DISTRICTS = 10;

    private static final int MAX_DATA_LENGTH = 500;

    record DistrictId(int w, int d) {}

    record CustomerId(int w, int d, int c) {}

    record OrderId(int w, int d, int o) {}

    record LineId(int w, int d, int o, int number) {}

    record StockId(int w, int item) {}

    record HistoryId(int w, int d, long serial) {}

    record ByName(int w, int d, String last, String first, int c) {}

    record ByCustomer(int w, int d, int c, int o) {}

    record ByPayer(int w, int d, int c, long serial) {}

    enum Credit
    {
        @Tag(1) GOOD,
        @Tag(2) BAD
    }

    record Address(String street1, String street2, String city, String state, String zip) {}

    record Warehouse(String name, Address address, int tax, long ytd)
    {
        Warehouse paid(final long amount)
        {
            return new Warehouse(name, address, tax, ytd + amount);
        }
    }

    record District(String name, Address address, int tax, long ytd, int nextOrder)
    {
        District paid(final long amount)
        {
            return new District(name, address, tax, ytd + amount, nextOrder);
        }

        District ordered()
        {
            return new District(name, address, tax, ytd, nextOrder + 1);
        }
    }

    record Customer(
        String first, String middle, String last, Address address, String phone, Instant since, Credit credit,
        long limit, int discount, long balance, long ytd, int payments, int deliveries, String data)
    {
        Customer paid(final CustomerId id, final Payment payment)
        {
            final String text = Credit.GOOD == credit ? data :
                id.c + " " + id.d + " " + id.w + " " + payment.d + " " + payment.w + " " + payment.amount + "|" + data;
            return new Customer(first, middle, last, address, phone, since, credit, limit, discount,
                balance - payment.amount, ytd + payment.amount, payments + 1, deliveries,
                text.substring(0, Math.min(MAX_DATA_LENGTH, text.length())));
        }

        Customer delivered(final long amount)
        {
            return new Customer(first, middle, last, address, phone, since, credit, limit, discount, balance + amount,
                ytd, payments, deliveries + 1, data);
        }
    }

    record Item(int image, String name, long price, String data) {}

    record Stock(int quantity, List<String> info, long ytd, int orders, int remote, String data)
    {
        /** The warehouse restocks an item of which fewer than ten would be left. */
        Stock taken(final int count, final boolean isRemote)
        {
            final int left = quantity - count;
            return new Stock(
                left >= 10 ? left : left + 91, info, ytd + count, orders + 1, remote + (isRemote ? 1 : 0), data);
        }
    }

    record Order(int c, Instant entered, Optional<Integer> carrier, int lines, boolean allLocal)
    {
        Order carriedBy(final int id)
        {
            return new Order(c, entered, Optional.of(id), lines, allLocal);
        }
    }

    record Line(int item, int supplier, Optional<Instant> delivered, int quantity, long amount, String info)
    {
        Line deliveredAt(final Instant time)
        {
            return new Line(item, supplier, Optional.of(time), quantity, amount, info);
        }
    }

    record History(CustomerId payer, Instant time, long amount, String data) {}

    sealed interface Datum {}

    @Tag(1)
    record ItemRow(int id, Item row) implements Datum {}

    @Tag(2)
    record WarehouseRow(int id, Warehouse row) implements Datum {}

    @Tag(3)
    record DistrictRow(DistrictId id, District row) implements Datum {}

    @Tag(4)
    record StockRow(StockId id, Stock row) implements Datum {}

    @Tag(5)
    record CustomerRow(CustomerId id, Customer row) implements Datum {}

    @Tag(6)
    record OrderRow(OrderId id, Order row, List<Line> lines) implements Datum {}

    sealed interface Who {}

    @Tag(1)
    record Numbered(CustomerId id) implements Who {}

    @Tag(2)
    record Named(int w, int d, String last) implements Who {}

    record Wanted(int item, int supplier, int quantity) {}

    sealed interface Command {}

    @Tag(1)
    record Load(List<Datum> rows) implements Command {}

    @Tag(2)
    record NewOrder(int w, int d, int c, List<Wanted> lines) implements Command {}

    @Tag(3)
    record Payment(int w, int d, Who who, long amount) implements Command {}

    @Tag(4)
    record Delivery(int w, int carrier) implements Command {}

    record OrderStatus(Who who) {}

    record Priced(String name, int inStock, char brand, long price, long amount)
    {
        static Priced of(final Item item, final Stock stock, final Wanted wanted)
        {
            final boolean isBrand = item.data.contains("ORIGINAL") && stock.data.contains("ORIGINAL");
            return new Priced(item.name, stock.quantity, isBrand ? 'B' : 'G', item.price, item.price * wanted.quantity);
        }
    }

    sealed interface Result {}

    @Tag(1)
    record Count(long value) implements Result {}

    @Tag(2)
    record Ordered(int o, String last, Credit credit, long total, List<Priced> lines) implements Result
    {
        static Ordered of(
            final Warehouse warehouse, final District district, final Customer customer, final List<Priced> lines)
        {
            long sum = 0;
            for (final Priced line : lines)
            {
                sum += line.amount;
            }
            return new Ordered(district.nextOrder, customer.last, customer.credit,
                sum * (10_000 - customer.discount) * (10_000 + warehouse.tax + district.tax) / 100_000_000, lines);
        }
    }

    @Tag(3)
    record Paid(CustomerId id, long balance) implements Result {}

    @Tag(4)
    record Delivered(List<OrderId> orders) implements Result {}

    @Tag(5)
    record Status(CustomerId id, long balance, int o, Order order, List<Line> lines) implements Result {}

    private OrderTypes()
    {
    }
}
