package io.ukehi.testkit;

import io.ukehi.statemachine.StateMachine;
import io.ukehi.statemachine.StateMachineException;
import io.ukehi.statemachine.VersionNotInForceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Repeats a test's steps at the older versions, as a member does that replays an old log. The test was not written
 * for those versions, so other results and exceptions prove nothing. But a command that a version accepts, and that is
 * then refused for writing something newer, has forgotten to ask for the version.
 */
final class VersionDrill
{
    private static final int MAX_VERSIONS = 4;

    private final Supplier<? extends StateMachine> factory;
    private final int firstVersion;
    /** By version. None of them runs between two drills. */
    private Map<Integer, MemberInMemory<?>> members;

    /** @param firstVersion at which the test has begun. */
    VersionDrill(final Supplier<? extends StateMachine> factory, final int firstVersion)
    {
        this.factory = factory;
        this.firstVersion = firstVersion;
    }

    /** Repeats the steps since the last drill, and returns the reports of such refusals. */
    List<Throwable> run(final List<Step> steps, final int lowestVersion)
    {
        final List<Throwable> found = new ArrayList<>();
        if (null == members)
        {
            members = new TreeMap<>();
            for (int version = Math.max(lowestVersion, firstVersion - MAX_VERSIONS); version < firstVersion; version++)
            {
                members.put(version, new MemberInMemory<>(factory));
            }
        }
        members.entrySet().removeIf(entry -> !survives(entry.getValue(), entry.getKey(), steps, found));
        return found;
    }

    private static boolean survives(
        final MemberInMemory<?> member, final int version, final List<Step> steps, final List<Throwable> found)
    {
        try
        {
            member.start(version);
            steps.forEach(step -> step.runOn(member));
            return true;
        }
        catch (final StateMachineException ignore)
        {
            return false;
        }
        finally
        {
            member.stop();
            member.reports.stream()
                .filter(report -> report instanceof final VersionNotInForceException early && early.isRefusal())
                .forEach(found::add);
            member.reports.clear();
        }
    }
}
