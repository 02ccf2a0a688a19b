package io.ukehi.node;

import io.ukehi.Await;
import io.ukehi.Child;
import io.ukehi.internal.os.Jvm;
import io.ukehi.node.Embedder.Act;
import io.ukehi.node.Embedder.Place;
import io.ukehi.raft.MemberState;
import io.ukehi.statemachine.StateMachineException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All that a program can do to the member in it, from every callback and from elsewhere, on every kind of thread. */
@Timeout(60)
@Tag("long")
class EmbedderTest
{
    /** All combinations take two minutes, with a stride of 1. This one meets each place, each act and both threads. */
    private static final int STRIDE = Integer.getInteger("ukehi.embedder.stride", 7);
    private static final int FIRST = Integer.getInteger("ukehi.embedder.first", 0);

    @TempDir
    private Path directory;

    static Stream<Arguments> combinations()
    {
        final List<Arguments> all = Stream.of(Place.values()).flatMap(place -> Stream.of(Act.values())
            .filter(act -> isPossible(place, act))
            .flatMap(act -> Stream.of(false, true).map(isInvoked -> Arguments.of(act, place, isInvoked)))).toList();
        return IntStream.iterate(FIRST, i -> i < all.size(), i -> i + STRIDE).mapToObj(all::get);
    }

    private static boolean isPossible(final Place place, final Act act)
    {
        // Nobody has the node before it is launched; and to throw elsewhere is no affair of the node's.
        return !(place.isInLaunch() && Act.CLOSE == act || Place.ELSEWHERE == place && Act.THROW == act);
    }

    @ParameterizedTest(name = "{0} {1}, invoked: {2}")
    @MethodSource("combinations")
    void shouldStandWhatAProgramDoes(final Act act, final Place place, final boolean isInvoked) throws Exception
    {
        if (Act.EXIT == act)
        {
            assertEnds(place, isInvoked);
            return;
        }
        try (Embedder embedder = new Embedder(place, act, isInvoked, directory).launch())
        {
            final boolean isInterruptKept = Thread.interrupted();
            embedder.live();
            if (Place.ON_STOP == place)
            {
                embedder.node().close();
            }
            // A client has gone before the member ends its session.
            Await.await(embedder::isActed);
            if (Act.THROW == act && place.isInStateMachine())
            {
                assertStopped(embedder, place);
            }
            else if (Place.ON_STOP != place && !(Act.CLOSE == act && Place.ELSEWHERE == place))
            {
                assertGoesOn(embedder);
            }
            if (Act.CLOSE == act && Place.ELSEWHERE != place)
            {
                assertInstanceOf(IllegalStateException.class, embedder.refusal());
            }
            if (Act.INTERRUPT == act && isInvoked)
            {
                Await.await(() -> place.isInLaunch() ? isInterruptKept : embedder.isInterruptSeen());
            }
            embedder.node().close();
            assertEquals(MemberState.STOPPED, embedder.node().state());
            assertFalse(Files.exists(Embedder.aeronDirectory(directory)));
        }
    }

    private static void assertStopped(final Embedder embedder, final Place place)
    {
        // The callback has thrown, but the node's thread may not have handled that yet.
        Await.await(() -> !embedder.errors().isEmpty());
        if (Place.ON_STOP != place)
        {
            assertInstanceOf(StateMachineException.class, embedder.node().failure());
        }
        assertEquals(1, embedder.errors().size(), embedder.errors()::toString);
        assertInstanceOf(StateMachineException.class, embedder.errors().getFirst());
    }

    private static void assertGoesOn(final Embedder embedder) throws Exception
    {
        embedder.live();
        assertNull(embedder.node().failure());
        assertEquals(List.of(), embedder.errors());
    }

    private void assertEnds(final Place place, final boolean isInvoked) throws Exception
    {
        final Jvm jvm = Jvm.brief("-Xmx256m", "-XX:+UseSerialGC");
        try (Child child = new Child(jvm.program(Embedder.class, place, isInvoked, directory)))
        {
            assertEquals(Embedder.EXIT_CODE, child.awaitExit(30), child.output());
            // A program that exits within the launch has no node to close.
            assertTrue(place.isInLaunch() || !Files.exists(Embedder.aeronDirectory(directory)),
                "it leaves no files in shared memory");
        }
    }
}
