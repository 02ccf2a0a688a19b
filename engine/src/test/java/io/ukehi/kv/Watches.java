package io.ukehi.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ukehi.internal.client.PushSubscriptions;
import io.ukehi.push.Position;

/** Lets the simulator open a watch without a network. */
public final class Watches
{
    public static final long TOPIC = KvChanges.TOPIC;
    public static final int KEY_OFFSET = KvChanges.KEY_OFFSET;

    private Watches()
    {
    }

    public static KvWatch ofPrefix(
        final PushSubscriptions client, final String prefix, final Position from, final KvWatchListener listener)
    {
        return new KvWatch(client::toTopic, prefix.getBytes(UTF_8), true, from, listener);
    }
}
