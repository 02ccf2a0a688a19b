package io.ukehi.example;

import io.ukehi.typed.Context;
import io.ukehi.typed.MessageType;
import io.ukehi.typed.Refused;
import io.ukehi.typed.TypedMachine;

/** The machine of the relay's sample in the manual. */
public final class Venue extends TypedMachine<Venue.Order, String, Long>
{
    public record Order(String symbol, long quantity) {}
    public record Fill(long quantity, long price) {}

    private final MessageType<Fill> fills = messages(1, Fill.class);

    @Override
    protected Long apply(final Order order, final Context context)
    {
        Refused.unless(order.quantity() <= 50, "LIMIT");
        context.publish(7, fills, new Fill(order.quantity(), 100));
        return order.quantity();
    }
}
