package io.ukehi.internal.client.link;

import io.aeron.CommonContext;
import io.ukehi.internal.aeron.driver.DirectoryStamp;
import io.ukehi.internal.aeron.driver.DriverPlace;
import io.ukehi.internal.shm.DriverCounters;
import io.ukehi.internal.shm.MemberDriver;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

import static java.util.stream.Collectors.toMap;

/**
 * Tells an {@link IpcWatcher} when a {@link DriverSearch} may have another result than the last one. A search allocates
 * much, and a member may be down for hours. This class allocates only when a directory changes. Owned by the watcher's
 * thread.
 */
final class DriverSigns implements AutoCloseable
{
    private static final int LOOKS_PER_LISTING = 5;
    /**
     * Other programs may change the temporary files all the time. So listings use up a credit, which returns at one
     * listing in so many looks. It covers the changes of a member's stop and start, each of which counts for 2 s.
     */
    private static final int PRICE_OF_LISTING = 100;
    private static final int MAX_CREDIT = 24 * PRICE_OF_LISTING;

    private final int memberId;
    private final Predicate<DirectBuffer> isMember;
    private final String standard = CommonContext.getAeronDirectoryName();
    private final DriverPlace[] fixedPlaces;
    private final Parent[] parents;

    /** @param known the directory in which the member was last; null if it was never found. */
    DriverSigns(final DriverSearch search, final int memberId, final String known)
    {
        this.memberId = memberId;
        isMember = ids -> DriverCounters.hasIds(ids, search.clusterId(), search.groupId(), memberId);
        final String named = search.namedDirectory();
        fixedPlaces = (null == named ? Stream.of(standard, known) : Stream.of(named)).filter(Objects::nonNull)
            .distinct().map(name -> new DriverPlace(name, null != named || name.equals(known), isMember))
            .toArray(DriverPlace[]::new);
        parents = null != named ? new Parent[0] :
            MemberDriver.parents(standard).stream().map(Parent::new).toArray(Parent[]::new);
    }

    /** The watcher calls this once in its interval while it lacks the member. */
    boolean hasChanged()
    {
        boolean hasChanged = hasChanged(fixedPlaces);
        for (final Parent parent : parents)
        {
            hasChanged |= parent.hasChanged();
        }
        return hasChanged;
    }

    private static boolean hasChanged(final DriverPlace[] places)
    {
        boolean hasChanged = false;
        for (final DriverPlace place : places)
        {
            hasChanged |= place.hasChanged();
        }
        return hasChanged;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(fixedPlaces);
        for (final Parent parent : parents)
        {
            CloseHelper.closeAll(parent.places);
        }
    }

    /** A directory in which members create those of their drivers. */
    private final class Parent
    {
        private final String path;
        private final DirectoryStamp stamp;
        private DriverPlace[] places = {};
        private int looksUntilListing;
        private int credit = MAX_CREDIT;

        Parent(final String path)
        {
            this.path = path;
            stamp = new DirectoryStamp(path);
        }

        boolean hasChanged()
        {
            looksUntilListing = Math.max(0, looksUntilListing - 1);
            credit = Math.min(MAX_CREDIT, credit + 1);
            final boolean isMemberGone =
                0 == looksUntilListing && credit >= PRICE_OF_LISTING && stamp.mayHaveChanged() && list();
            return DriverSigns.hasChanged(places) || isMemberGone;
        }

        /** Returns whether a directory has vanished that had the member. */
        private boolean list()
        {
            final String[] children = MemberDriver.childrenOf(path);
            looksUntilListing = LOOKS_PER_LISTING;
            credit -= PRICE_OF_LISTING;
            final Map<String, DriverPlace> former =
                Stream.of(places).collect(toMap(place -> place.name, place -> place));
            places = MemberDriver.findAmong(path, children, standard, memberId).stream()
                .map(name -> former.containsKey(name) ? former.remove(name) : new DriverPlace(name, false, isMember))
                .toArray(DriverPlace[]::new);
            CloseHelper.closeAll(former.values());
            return former.values().stream().anyMatch(DriverPlace::hadMember);
        }
    }
}
