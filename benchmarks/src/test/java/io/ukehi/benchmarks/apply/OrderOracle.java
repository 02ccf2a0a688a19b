package io.ukehi.benchmarks.apply;

import io.ukehi.benchmarks.apply.OrderTypes.Command;
import io.ukehi.benchmarks.apply.OrderTypes.Count;
import io.ukehi.benchmarks.apply.OrderTypes.Customer;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerId;
import io.ukehi.benchmarks.apply.OrderTypes.CustomerRow;
import io.ukehi.benchmarks.apply.OrderTypes.Datum;
import io.ukehi.benchmarks.apply.OrderTypes.Delivered;
import io.ukehi.benchmarks.apply.OrderTypes.Delivery;
import io.ukehi.benchmarks.apply.OrderTypes.District;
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
import io.ukehi.benchmarks.apply.OrderTypes.Ordered;
import io.ukehi.benchmarks.apply.OrderTypes.Paid;
import io.ukehi.benchmarks.apply.OrderTypes.Payment;
import io.ukehi.benchmarks.apply.OrderTypes.Priced;
import io.ukehi.benchmarks.apply.OrderTypes.Result;
import io.ukehi.benchmarks.apply.OrderTypes.Status;
import io.ukehi.benchmarks.apply.OrderTypes.Stock;
import io.ukehi.benchmarks.apply.OrderTypes.StockRow;
import io.ukehi.benchmarks.apply.OrderTypes.Wanted;
import io.ukehi.benchmarks.apply.OrderTypes.Warehouse;
import io.ukehi.benchmarks.apply.OrderTypes.WarehouseRow;
import io.ukehi.benchmarks.apply.OrderTypes.Who;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What {@link OrderEntry} must answer for one warehouse. It keeps objects in maps, and searches without an index. */
final class OrderOracle
{
    private final Map<Integer, Item> items = new HashMap<>();
    private final Map<Integer, Stock> stocks = new HashMap<>();
    private final Map<Integer, District> districts = new HashMap<>();
    private final Map<CustomerId, Customer> customers = new HashMap<>();
    /** The oldest order comes first. */
    private final Map<OrderId, OrderRow> orders = new LinkedHashMap<>();
    private Warehouse warehouse;

    boolean refuses(final Command command)
    {
        return command instanceof final NewOrder order &&
            !order.lines().stream().map(Wanted::item).allMatch(items::containsKey);
    }

    Result apply(final Command command, final Instant now)
    {
        return switch (command)
        {
            case final NewOrder order -> newOrder(order, now);
            case final Delivery delivery -> delivery(delivery, now);
            case final Payment payment ->
            {
                final CustomerId id = find(payment.who());
                yield new Paid(id, customers.compute(id, (key, customer) -> customer.paid(id, payment)).balance());
            }
            case final Load load ->
            {
                load.rows().forEach(this::load);
                yield new Count(load.rows().size());
            }
        };
    }

    Result query(final OrderStatus query)
    {
        final CustomerId id = find(query.who());
        final OrderRow last = ordersOf(id.d()).filter(order -> id.c() == order.row().c()).toList().getLast();
        return new Status(id, customers.get(id).balance(), last.id().o(), last.row(), last.lines());
    }

    private Result newOrder(final NewOrder order, final Instant now)
    {
        final District district = districts.put(order.d(), districts.get(order.d()).ordered());
        final List<Priced> priced = new ArrayList<>();
        final List<Line> lines = new ArrayList<>();
        for (final Wanted wanted : order.lines())
        {
            final Stock stock = stocks.compute(wanted.item(), (item, old) -> old.taken(wanted.quantity(), false));
            priced.add(Priced.of(items.get(wanted.item()), stock, wanted));
            lines.add(new Line(wanted.item(), wanted.supplier(), Optional.empty(), wanted.quantity(),
                priced.getLast().amount(), stock.info().get(order.d() - 1)));
        }
        load(new OrderRow(new OrderId(order.w(), order.d(), district.nextOrder()),
            new Order(order.c(), now, Optional.empty(), lines.size(), true), lines));
        return Ordered.of(warehouse, district, customers.get(new CustomerId(order.w(), order.d(), order.c())), priced);
    }

    private Result delivery(final Delivery delivery, final Instant now)
    {
        final List<OrderRow> oldest = districts.keySet().stream().sorted()
            .flatMap(d -> ordersOf(d).filter(order -> order.row().carrier().isEmpty()).limit(1)).toList();
        for (final OrderRow order : oldest)
        {
            load(new OrderRow(order.id(), order.row().carriedBy(delivery.carrier()),
                order.lines().stream().map(line -> line.deliveredAt(now)).toList()));
            customers.compute(new CustomerId(delivery.w(), order.id().d(), order.row().c()),
                (id, customer) -> customer.delivered(order.lines().stream().mapToLong(Line::amount).sum()));
        }
        return new Delivered(oldest.stream().map(OrderRow::id).toList());
    }

    private Stream<OrderRow> ordersOf(final int district)
    {
        return orders.values().stream().filter(order -> district == order.id().d());
    }

    private CustomerId find(final Who who)
    {
        if (who instanceof final Named named)
        {
            final List<CustomerId> found = customers.keySet().stream()
                .filter(id -> named.d() == id.d() && named.last().equals(customers.get(id).last()))
                .sorted(Comparator.comparing(id -> customers.get(id).first())).toList();
            return found.get((found.size() - 1) / 2);
        }
        return ((Numbered)who).id();
    }

    private void load(final Datum datum)
    {
        switch (datum)
        {
            case final WarehouseRow only -> warehouse = only.row();
            case final ItemRow item -> items.put(item.id(), item.row());
            case final StockRow stock -> stocks.put(stock.id().item(), stock.row());
            case final DistrictRow district -> districts.put(district.id().d(), district.row());
            case final CustomerRow customer -> customers.put(customer.id(), customer.row());
            case final OrderRow order -> orders.put(order.id(), order);
        }
    }
}
