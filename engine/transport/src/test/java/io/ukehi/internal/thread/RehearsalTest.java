package io.ukehi.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RehearsalTest implements Rehearsal.Scene
{
    private final Queue<Rehearsal.Need> needs = new ArrayDeque<>();
    private final List<String> calls = new ArrayList<>();
    private boolean isBroken;
    private int stepCount;

    @Override
    public Rehearsal.Need need()
    {
        final Rehearsal.Need need = needs.size() > 1 ? needs.remove() : needs.element();
        note(need.name());
        return need;
    }

    /** Each second step is a round. */
    @Override
    public boolean play() throws IOException
    {
        note("play");
        if (isBroken)
        {
            throw new IOException("no port");
        }
        return 0 == ++stepCount % 2;
    }

    @Override
    public void onDone()
    {
        note("done");
    }

    @Override
    public void close()
    {
        note("close");
    }

    private void note(final String call)
    {
        if (calls.isEmpty() || !call.equals(calls.getLast()))
        {
            calls.add(call);
        }
    }

    @Test
    void shouldPlayOnlyWhileTheSceneIsNeeded()
    {
        needs.addAll(List.of(Rehearsal.Need.LATER, Rehearsal.Need.NOW, Rehearsal.Need.NEVER));
        new Rehearsal(this, System::nanoTime).perform(Integer.MAX_VALUE);
        assertEquals(List.of("LATER", "NOW", "play", "NEVER", "close"), calls);
    }

    @Test
    void shouldEndAfterItsRounds()
    {
        needs.add(Rehearsal.Need.NOW);
        new Rehearsal(this, System::nanoTime).perform(300);
        assertTrue(stepCount >= 600 && stepCount < 1200, "steps: " + stepCount);
        assertEquals(List.of("done", "close"), calls.subList(calls.size() - 2, calls.size()));
    }

    @Test
    void shouldCloseTheSceneAndKeepQuietAfterAnError()
    {
        needs.add(Rehearsal.Need.NOW);
        isBroken = true;
        new Rehearsal(this, System::nanoTime).perform(1);
        assertEquals(List.of("NOW", "play", "close"), calls);
    }
}
