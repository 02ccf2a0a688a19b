package io.ukehi.benchmarks.apply;

import io.ukehi.benchmarks.apply.OrderTypes.ByCustomer;
import io.ukehi.benchmarks.apply.OrderTypes.ByName;
import io.ukehi.benchmarks.apply.OrderTypes.ByPayer;
import io.ukehi.benchmarks.apply.OrderTypes.Command;
import io.ukehi.benchmarks.apply.OrderTypes.Count;
import io.ukehi.benchmarks.apply.OrderTypes.Customer;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerId;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerRow;
import io.ukehi.benchmarks.apply.OrderTypes.Datum;
import io.ukehi.benchmarks.apply.OrderTypes.Delivered;
import io.ukehi.benchmarks.apply.OrderTypes.Delivery;
import io.ukehi.benchmarks.apply.OrderTypes.District;
import io.ukehi.benchmarks.apply.OrderTypes.DistrictId;
import io.ukehi.benchmarks.apply.OrderTypes.DistrictRow;
import io.ukehi.benchmarks.apply.OrderTypes.History;
import io.ukehi.benchmarks.apply.OrderTypes.HistoryId;
import io.ukehi.benchmarks.apply.OrderTypes.Item;
import io.ukehi.benchmarks.apply.OrderTypes.ItemRow;
import io.ukehi.benchmarks.apply.OrderTypes.Line;
import io.ukehi.benchmarks.apply.OrderTypes.LineId;
import io.ukehi.benchmarks.apply.OrderTypes.Load;
import io.ukehi.benchmarks.apply.OrderTypes.Named;
import io.ukehi.benchmarks.apply.OrderTypes.NewOrder;
import io.ukehi.benchmarks.apply.OrderTypes.Numbered;
import io.ukehi.benchmarks.apply.OrderTypes.Order;
import io.ukehi.benchmarks.apply.OrderTypes.OrderId;
import io.ukehi.benchmarks.apply.OrderTypes.OrderRow;
import io.ukehi.benchmarks.apply.OrderTypes.OrderStatus;
import io.ukehi.benchmarks.apply.OrderTypes.Ordered;
import io.ukehi.benchmarks.apply.OrderTypes.Paid;
import io.ukehi.benchmarks.apply.OrderTypes.Payment;
import io.ukehi.benchmarks.apply.OrderTypes.Priced;
import io.ukehi.benchmarks.apply.OrderTypes.Result;
import io.ukehi.benchmarks.apply.OrderTypes.Status;
import io.ukehi.benchmarks.apply.OrderTypes.Stock;
import io.ukehi.benchmarks.apply.OrderTypes.StockId;
import io.ukehi.benchmarks.apply.OrderTypes.StockRow;
import io.ukehi.benchmarks.apply.OrderTypes.Wanted;
import io.ukehi.benchmarks.apply.OrderTypes.Warehouse;
import io.ukehi.benchmarks.apply.OrderTypes.WarehouseRow;
import io.ukehi.benchmarks.apply.OrderTypes.Who;
import io.ukehi.typed.Context;
import io.ukehi.typed.Range;
import io.ukehi.typed.Refused;
import io.ukehi.typed.Row;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedMachine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The order entry of a wholesaler: twelve tables with composite keys and wide rows, of which three are secondary
 * indexes. Schema and transactions follow New-Order, Payment, Delivery and Order-Status of TPC-C, but its figures are
 * no TPC results.
 */
final class OrderEntry extends TypedMachine<Command, OrderStatus, Result>
{
    private final Table<Integer, Warehouse> warehouses = table(1, Integer.class, Warehouse.class);
    private final Table<DistrictId, District> districts = table(2, DistrictId.class, District.class);
    private final Table<CustomerId, Customer> customers = table(3, CustomerId.class, Customer.class);
    private final Table<HistoryId, History> history = table(4, HistoryId.class, History.class);
    private final Table<OrderId, Order> orders = table(5, OrderId.class, Order.class);
    private final Table<OrderId, Boolean> undelivered = table(6, OrderId.class, Boolean.class);
    private final Table<LineId, Line> lines = table(7, LineId.class, Line.class);
    private final Table<Integer, Item> items = table(8, Integer.class, Item.class);
    private final Table<StockId, Stock> stocks = table(9, StockId.class, Stock.class);
    private final Table<ByName, Boolean> byName = table(10, ByName.class, Boolean.class);
    private final Table<ByCustomer, Boolean> byCustomer = table(11, ByCustomer.class, Boolean.class);
    private final Table<ByPayer, HistoryId> byPayer = table(12, ByPayer.class, HistoryId.class);

    @Override
    protected Result apply(final Command command, final Context context)
    {
        return switch (command)
        {
            case final NewOrder order -> newOrder(order, context.time());
            case final Payment payment -> payment(payment, context);
            case final Delivery delivery -> delivery(delivery, context.time());
            case final Load load ->
            {
                load.rows().forEach(this::load);
                yield new Count(load.rows().size());
            }
        };
    }

    @Override
    protected Result query(final OrderStatus query)
    {
        final CustomerId id = find(query.who());
        final long balance = need(customers, id, "no such customer").balance();
        final int o = byCustomer.descending().withPrefix(id.w(), id.d(), id.c()).first().orElseThrow().key().o();
        final OrderId last = new OrderId(id.w(), id.d(), o);
        return new Status(
            id, balance, o, orders.get(last).orElseThrow(), linesOf(last).stream().map(Row::value).toList());
    }

    private static <K, V> V need(final Table<K, V> table, final K key, final String refusal)
    {
        return table.get(key).orElseThrow(() -> new Refused(refusal));
    }

    private Result newOrder(final NewOrder order, final Instant now)
    {
        final int w = order.w();
        final int d = order.d();
        final Warehouse warehouse = need(warehouses, w, "no such warehouse");
        final DistrictId districtId = new DistrictId(w, d);
        final District district = need(districts, districtId, "no such district");
        final Customer customer = need(customers, new CustomerId(w, d, order.c()), "no such customer");
        final int o = district.nextOrder();
        districts.put(districtId, district.ordered());

        final List<Priced> priced = new ArrayList<>(order.lines().size());
        boolean allLocal = true;
        for (final Wanted wanted : order.lines())
        {
            final Item item = need(items, wanted.item(), "no such item");
            final StockId stockId = new StockId(wanted.supplier(), wanted.item());
            final Stock stock = need(stocks, stockId, "no such supplier").taken(wanted.quantity(), w != stockId.w());
            stocks.put(stockId, stock);
            final Priced line = Priced.of(item, stock, wanted);
            priced.add(line);
            lines.put(new LineId(w, d, o, priced.size()), new Line(wanted.item(), wanted.supplier(), Optional.empty(),
                wanted.quantity(), line.amount(), stock.info().get(d - 1)));
            allLocal &= w == wanted.supplier();
        }
        insert(new OrderId(w, d, o), new Order(order.c(), now, Optional.empty(), priced.size(), allLocal));
        return Ordered.of(warehouse, district, customer, priced);
    }

    private void insert(final OrderId id, final Order order)
    {
        orders.put(id, order);
        byCustomer.put(new ByCustomer(id.w(), id.d(), order.c(), id.o()), true);
        if (order.carrier().isEmpty())
        {
            undelivered.put(id, true);
        }
    }

    private Result payment(final Payment payment, final Context context)
    {
        final Warehouse warehouse = need(warehouses, payment.w(), "no such warehouse");
        warehouses.put(payment.w(), warehouse.paid(payment.amount()));
        final DistrictId districtId = new DistrictId(payment.w(), payment.d());
        final District district = need(districts, districtId, "no such district");
        districts.put(districtId, district.paid(payment.amount()));
        final CustomerId id = find(payment.who());
        final Customer customer = need(customers, id, "no such customer").paid(id, payment);
        customers.put(id, customer);
        note(new HistoryId(payment.w(), payment.d(), context.index()),
            new History(id, context.time(), payment.amount(), warehouse.name() + "    " + district.name()));
        return new Paid(id, customer.balance());
    }

    private void note(final HistoryId id, final History row)
    {
        history.put(id, row);
        byPayer.put(new ByPayer(row.payer().w(), row.payer().d(), row.payer().c(), id.serial()), id);
    }

    /** A last name means the middle one of the customers who have it. */
    private CustomerId find(final Who who)
    {
        if (who instanceof final Named named)
        {
            final List<Row<ByName, Boolean>> found =
                byName.ascending().withPrefix(named.w(), named.d(), named.last()).stream().toList();
            Refused.unless(!found.isEmpty(), "no such name");
            return new CustomerId(named.w(), named.d(), found.get((found.size() - 1) / 2).key().c());
        }
        return ((Numbered)who).id();
    }

    private Result delivery(final Delivery delivery, final Instant now)
    {
        final List<OrderId> oldest = new ArrayList<>();
        for (int d = 1; d <= OrderTypes.DISTRICTS; d++)
        {
            undelivered.ascending().withPrefix(delivery.w(), d).first().map(Row::key).ifPresent(oldest::add);
        }
        oldest.forEach(id -> deliver(id, delivery.carrier(), now));
        return new Delivered(oldest);
    }

    private void deliver(final OrderId id, final int carrier, final Instant now)
    {
        undelivered.remove(id);
        final Order order = orders.get(id).orElseThrow();
        orders.put(id, order.carriedBy(carrier));
        long sum = 0;
        for (final Row<LineId, Line> line : linesOf(id))
        {
            lines.put(line.key(), line.value().deliveredAt(now));
            sum += line.value().amount();
        }
        final CustomerId customer = new CustomerId(id.w(), id.d(), order.c());
        customers.put(customer, customers.get(customer).orElseThrow().delivered(sum));
    }

    private Range<LineId, Line> linesOf(final OrderId id)
    {
        return lines.ascending().withPrefix(id.w(), id.d(), id.o());
    }

    private void load(final Datum datum)
    {
        switch (datum)
        {
            case final ItemRow item -> items.put(item.id(), item.row());
            case final WarehouseRow warehouse -> warehouses.put(warehouse.id(), warehouse.row());
            case final DistrictRow district -> districts.put(district.id(), district.row());
            case final StockRow stock -> stocks.put(stock.id(), stock.row());
            case CustomerRow(final CustomerId id, final Customer row) ->
            {
                customers.put(id, row);
                byName.put(new ByName(id.w(), id.d(), row.last(), row.first(), id.c()), true);
                // Later payments have the index of their entry as their serial number, which is positive.
                note(new HistoryId(id.w(), id.d(), -id.c()), new History(id, row.since(), row.ytd(), "first payment"));
            }
            case OrderRow(final OrderId id, final Order row, final List<Line> ordered) ->
            {
                insert(id, row);
                for (int i = 0; i < ordered.size(); i++)
                {
                    lines.put(new LineId(id.w(), id.d(), id.o(), i + 1), ordered.get(i));
                }
            }
        }
    }
}
