package io.ukehi.sim.world;

import io.ukehi.client.CommandRejectedException;
import io.ukehi.client.UkehiClient;
import io.ukehi.codecs.client.ReplyCode;
import io.ukehi.once.Settlement;
import io.ukehi.sim.SimRandom;
import java.time.Instant;

/**
 * A server whose customers send requests with keys. They repeat a request at any such server, also much later and with
 * other bytes, and the servers settle keys at any time. {@link RequestKeys} checks the answers.
 */
final class KeyedProgram extends MortalProgram
{
    private static final int LAST_REPETITIONS = 3;

    private final RequestKeys keys;
    private ReplyCode lastCode;

    KeyedProgram(final SimWorld world, final int number, final SimRandom random)
    {
        super(world, number, random);
        keys = world.keys();
    }

    @Override
    void work()
    {
        client = null == client ? UkehiClient.open(nextProcess()) : client;
        if (client.sessionId() > 0 && commands.isEmpty() && happens(3))
        {
            settle(happens(4) ? keys.newRequest(newCall().command) : keys.anyRequest(random));
        }
        for (int left = nextBurst(); left > 0; left--)
        {
            offerWithKey(happens(8) ? keys.anyRequest(random) : null);
        }
        while (commands.size() < settings.sessionWindow && happens(2))
        {
            offerWithKey(random.nextBoolean() ? null : keys.anyRequest(random));
        }
    }

    @Override
    void onEnded(final Call call, final ReplyCode code, final long index, final long token, final byte[] reply)
    {
        lastCode = code;
        keys.onAnswer(this, call, code, index, token, reply);
    }

    /** Returns whether the cluster has answered. */
    private boolean settle(final RequestKeys.Request request)
    {
        if (null == request)
        {
            return true;
        }
        final boolean hasTime = random.nextInt(4) > 0;
        final Call call = new Call(Call.NO_OP, null);
        call.request = request;
        call.beganIndex = world.invariants().committedIndex();
        keys.onSettling(request, hasTime);
        final Instant firstSentAt = Instant.EPOCH.plusNanos(request.firstSentNs);
        final Throwable thrown = request(() ->
        {
            final Settlement answer = hasTime ? client.settle(request.key, firstSentAt) : client.settle(request.key);
            say("settles " + request.key + ": " + answer.getClass().getSimpleName());
            switch (answer)
            {
                case Settlement.Applied applied ->
                    onEnded(call, ReplyCode.REPEATED, applied.index(), applied.fencingToken(), applied.reply());
                case Settlement.NeverApplied never -> onEnded(call, ReplyCode.REJECTED_KEY_BARRED, 0, 0, null);
                case Settlement.Forgotten forgotten -> onEnded(call, ReplyCode.REJECTED_KEY_FORGOTTEN, 0, 0, null);
            }
        });
        // A request whose session is turned away has not come to the table of keys.
        if (thrown instanceof CommandRejectedException rejected && ReplyCode.SESSION_LOST != rejected.code())
        {
            onEnded(call, rejected.code(), 0, 0, null);
            return true;
        }
        return null == thrown;
    }

    /** A table that is full must take keys again after their retention. */
    @Override
    void finish()
    {
        client = UkehiClient.open(nextProcess());
        lastCode = null;
        while (ReplyCode.COMMITTED != lastCode && (null == lastCode || keys.isRetentionShort()))
        {
            final long acceptedBefore = client.stats().accepted();
            offerWithKey(null);
            poll();
            awaitReplies();
            if (null == lastCode && client.stats().accepted() > acceptedBefore && areSendersLockedOut())
            {
                end(false);
                sleep(settings.sessionLimits.timeoutNs());
                client = UkehiClient.open(nextProcess());
            }
            if (ReplyCode.REJECTED_KEYS_FULL == lastCode)
            {
                sleep(4 * tickNs);
            }
        }
        for (int left = LAST_REPETITIONS; left > 0; left--)
        {
            offerWithKey(keys.anyRequest(random));
            awaitReplies();
            while (random.nextBoolean() && !settle(keys.anyRequest(random)))
            {
                sleep(tickNs);
            }
        }
        end(false);
    }

    /**
     * Whether commands wait for memory that only a sender can free, while the waiting clients have all sessions. The
     * sender's refusal then tells the operator to close clients.
     */
    private boolean areSendersLockedOut()
    {
        final SimNode leader = world.leader();
        return null != leader && SenderNames.fillMemory(leader.replica().sessions()) &&
            leader.replica().sessions().memory().isCrowded() &&
            leader.replica().sessions().count() >= settings.sessionLimits.sessionLimit();
    }
}
