package io.ukehi.internal.security;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ukehi.internal.thread.ThreadGuard;
import io.ukehi.statemachine.ClientIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.agrona.ErrorHandler;
import org.agrona.LangUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * The credentials of a process, its partners and their keys. Its own threads exchange keys and read the files again.
 * The driver's thread finds keys without a lock.
 */
public final class Keyring implements AutoCloseable
{
    /** With this system property, tests replace keys more often than every hour. */
    public static final String RENEWAL_PROP_NAME = "ukehi.key.renewal.ms";
    /** The number of the only partner in a keyring of {@link #ofSelfTest()}. */
    public static final long SELF = 1;

    private static final long MAX_KEY_AGE_NS = HOURS.toNanos(24);
    /** A key that is not the newest ends after so long without a datagram. */
    private static final long OLD_KEY_NS = MINUTES.toNanos(1);
    private static final long FORGET_NS = MINUTES.toNanos(10);
    /** A process that runs sends more often. The keys of one that has ended are worth no warning. */
    private static final long IN_USE_NS = SECONDS.toNanos(5);
    /** A member keeps its place through a pause or a short partition. */
    private static final long PEER_IN_USE_NS = MINUTES.toNanos(1);
    private static final long IDLE_THREAD_S = 60;
    private static final int MAX_KEYS_OF_PARTNER = 8;
    /** Strangers can cause warnings, so there are at most so many in a minute. */
    private static final int MAX_WARNINGS = 32;

    /** @param role with which the partner was admitted. Its present identity may already be another, or none. */
    record Admission(Partner partner, ClientIdentity.Role role)
    {
    }

    final SecureRandom random = new SecureRandom();
    final long process = random.nextLong();
    final long renewalNs;
    /** Ask members for keys, each for one {@link KeyLink}. */
    final ThreadPoolExecutor workers;
    final ScheduledThreadPoolExecutor timer;
    volatile Credentials credentials;
    /** Links ask for new keys when this has changed. */
    final AtomicInteger round = new AtomicInteger();
    /** Of a client. */
    public final Rights rights = new Rights(round);
    private final Path directory;
    private final int partnerLimit;
    private final ErrorHandler errors;
    private final ThreadGuard guard;
    private final Map<Long, Partner> partners = new ConcurrentHashMap<>();
    private final Set<String> recentWarnings = ConcurrentHashMap.newKeySet();
    /** Who loses which rights in the present look at all partners. Under the lock. */
    private final Set<String> losses = new TreeSet<>();
    /** Replaced as a whole. */
    private volatile Int2ObjectHashMap<DatagramKey.Opening> keys = new Int2ObjectHashMap<>();
    private long partnerCount;
    private Credentials.Texts lastRead;
    private boolean hasReadFailed;

    /**
     * @param partnerLimit greatest number of partners whose keys are kept; 0 if this process is no member.
     * @param renewalNs   age at which keys are replaced.
     * @throws IllegalArgumentException that says what is wrong with the files.
     */
    public Keyring(final Path directory, final int partnerLimit, final long renewalNs, final ErrorHandler errors)
    {
        this(directory, Credentials.load(directory, partnerLimit > 0), partnerLimit, renewalNs, errors);
    }

    private Keyring(
        final Path directory,
        final Credentials credentials,
        final int partnerLimit,
        final long renewalNs,
        final ErrorHandler errors)
    {
        this.directory = directory;
        this.partnerLimit = partnerLimit;
        this.renewalNs = renewalNs;
        this.errors = errors;
        guard = new ThreadGuard(errors);
        this.credentials = credentials;
        final ThreadFactory threads = Thread.ofPlatform().name("ukehi-keys-", 1).daemon().factory();
        // A member keeps one thread, so that it can renew its keys when the machine gives it no more.
        workers = new ThreadPoolExecutor(
            isMember() ? 1 : 0, Integer.MAX_VALUE, IDLE_THREAD_S, SECONDS, new SynchronousQueue<>(), threads);
        workers.prestartCoreThread();
        timer = new ScheduledThreadPoolExecutor(1, threads);
        timer.setRemoveOnCancelPolicy(true);
        every(1, this::readFiles);
        every(1, () -> expire(System.nanoTime()));
        every(MINUTES.toSeconds(1), recentWarnings::clear);
        every(HOURS.toSeconds(1), () ->
        {
            final Validity validity = this.credentials.firstToEnd();
            if (validity.isRenewalDue(Instant.now()))
            {
                warn("in " + directory + ", " + validity.describe(Instant.now()));
            }
        });
    }

    private Keyring()
    {
        directory = null;
        partnerLimit = 0;
        renewalNs = Long.MAX_VALUE;
        errors = LangUtil::rethrowUnchecked;
        guard = null;
        timer = new ScheduledThreadPoolExecutor(0);
        workers = timer;
        close();
    }

    /** Returns a keyring that opens only what it has sealed itself. It has no credentials, and exchanges no keys. */
    public static Keyring ofSelfTest()
    {
        final Keyring keyring = new Keyring();
        final Partner self = new Partner(SELF, Credentials.LOCAL_NAME, keyring.process);
        self.identity = new ClientIdentity(self.name, ClientIdentity.Role.MEMBER);
        final byte[] secret = new byte[DatagramKey.SECRET_LENGTH];
        keyring.random.nextBytes(secret);
        try
        {
            self.sealingKey = new DatagramKey.Sealing(keyring.chooseKeyId(), secret);
            self.openingKeys.add(new DatagramKey.Opening(self.sealingKey.id, secret, self));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("this JVM lacks AES-GCM", ex);
        }
        keyring.partners.put(SELF, self);
        keyring.publishKeys();
        return keyring;
    }

    /** Returns a keyring without keys, in which these credentials stay in force until the files are right. */
    public Keyring successor()
    {
        return new Keyring(directory, credentials, partnerLimit, renewalNs, errors);
    }

    /** Whether this process is a member. */
    public boolean isMember()
    {
        return partnerLimit > 0;
    }

    /** The files that are in force. */
    public Credentials credentials()
    {
        return credentials;
    }

    /** Whether the files in the directory are those in force. */
    public boolean hasPresentFiles()
    {
        try
        {
            return credentials.texts.equals(Credentials.Texts.read(directory));
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    /** Runs a task now and at an interval, until the end. */
    public void every(final long seconds, final Runnable task)
    {
        timer.scheduleWithFixedDelay(() ->
        {
            try
            {
                task.run();
            }
            catch (final Throwable thrown)
            {
                // Otherwise the task would never run again.
                guard.report(thrown);
            }
        }, 0, seconds, SECONDS);
    }

    /** Reports a text at most once a minute. Any thread. */
    public void warn(final String text)
    {
        if (recentWarnings.size() < MAX_WARNINGS && recentWarnings.add(text))
        {
            report(text);
        }
    }

    /** A loss is noticed only once, and no stranger can cause one, so the limit of {@link #warn} must not hide it. */
    private void reportLosses()
    {
        if (!losses.isEmpty())
        {
            final String text = String.join("; ", losses);
            losses.clear();
            report(text);
        }
    }

    private void report(final String text)
    {
        if (!timer.isShutdown())
        {
            // The text may quote a stranger's certificate.
            errors.onError(new SecurityWarning(text.replaceAll("\\p{Cc}", "?")));
        }
    }

    /** Null if there is none. */
    public DatagramKey.Opening key(final int id)
    {
        return keys.get(id);
    }

    /** By {@link Partner#number}; null if it is forgotten. */
    public Partner partner(final long number)
    {
        return partners.get(number);
    }

    /** An id for a new opening key. */
    int chooseKeyId()
    {
        int id;
        do
        {
            id = random.nextInt() | Integer.MIN_VALUE;
        }
        while (keys.containsKey(id));
        return id;
    }

    /**
     * Admits a process, and opens its datagrams with a new key. The check is under the lock, so that a key exchange
     * which began with older files cannot bring back a process that the present ones refuse.
     */
    synchronized Admission admit(
        final List<X509Certificate> chain, final long otherProcess, final int keyId, final byte[] secret)
        throws GeneralSecurityException
    {
        final ClientIdentity identity = credentials.admit(chain, Instant.now());
        if (keys.containsKey(keyId))
        {
            throw new GeneralSecurityException("two key exchanges have chosen the same key id");
        }
        final Partner partner = partners.values().stream()
            .filter(known -> known.process == otherProcess && known.name.equals(identity.name()))
            .findAny().orElseGet(() -> add(identity, otherProcess));
        final DatagramKey.Opening key = new DatagramKey.Opening(keyId, secret, partner);
        key.chain = chain;
        if (!identity.equals(partner.identity))
        {
            // Two certificates may have one name, and any process can claim the number of another.
            partner.openingKeys.clear();
            partner.sealingKey = null;
        }
        if (partner.openingKeys.size() >= MAX_KEYS_OF_PARTNER)
        {
            partner.openingKeys.remove(
                partner.openingKeys.stream().min(Comparator.comparingLong(old -> old.usedNs - key.sinceNs)).get());
        }
        partner.openingKeys.add(key);
        partner.newestOpeningKey = key;
        partner.identity = identity;
        partner.isInDoubt = false;
        publishKeys();
        return new Admission(partner, identity.role());
    }

    private Partner add(final ClientIdentity identity, final long otherProcess)
    {
        final long nowNs = System.nanoTime();
        if (ClientIdentity.Role.MEMBER == identity.role())
        {
            partners.values().stream().filter(known -> known.name.equals(identity.name()))
                .forEach(known -> known.isInDoubt = true);
        }
        if (isMember() && partners.size() >= partnerLimit)
        {
            forget(leastNeeded(nowNs));
        }
        final Partner partner = new Partner(++partnerCount, identity.name(), otherProcess);
        partners.put(partner.number, partner);
        return partner;
    }

    /**
     * A process that has ended gives way first. Among running clients the name with the most processes does, because
     * one certificate can claim any number of them. A running member gives way only if nothing else is left.
     */
    private Partner leastNeeded(final long nowNs)
    {
        final Comparator<Partner> bySilence = Comparator.comparingLong(known -> known.silenceNs(nowNs));
        final Optional<Partner> ended = partners.values().stream()
            .filter(known -> known.silenceNs(nowNs) > (known.isPeer() ? PEER_IN_USE_NS : IN_USE_NS)).max(bySilence);
        if (ended.isPresent())
        {
            return ended.get();
        }
        final List<Partner> clients = partners.values().stream().filter(known -> !known.isPeer()).toList();
        final Map<String, Long> counts =
            clients.stream().collect(Collectors.groupingBy(known -> known.name, Collectors.counting()));
        // One with a member's certificate may be a member that joins, which this one has not asked yet.
        return clients.stream()
            .max(Comparator.<Partner>comparingLong(known -> counts.get(known.name))
            .thenComparing(known -> !known.isMember()).thenComparing(bySilence))
            .orElseGet(() -> Collections.max(partners.values(), bySilence));
    }

    /** Seals with a key from now on, unless its certificate was refused or replaced by one of another role. */
    synchronized void sealWith(final Partner partner, final DatagramKey.Sealing key)
    {
        if (null != partner.identity && partner.identity.equals(judge(key)))
        {
            partner.sealingKey = key;
        }
    }

    private void dropKeys(final Partner partner)
    {
        partner.droppedNs = System.nanoTime();
        partner.identity = null;
        partner.sealingKey = null;
        partner.newestOpeningKey = null;
        partner.openingKeys.clear();
    }

    private void forget(final Partner partner)
    {
        dropKeys(partner);
        partners.remove(partner.number);
    }

    private void publishKeys()
    {
        final Int2ObjectHashMap<DatagramKey.Opening> all =
            new Int2ObjectHashMap<>(2 * keys.size(), Hashing.DEFAULT_LOAD_FACTOR);
        partners.values().forEach(partner -> partner.openingKeys.forEach(key -> all.put(key.id, key)));
        keys = all;
    }

    synchronized void expire(final long nowNs)
    {
        boolean hasChanged = false;
        for (final Partner partner : partners.values())
        {
            hasChanged |= partner.openingKeys.removeIf(key -> nowNs - key.sinceNs > MAX_KEY_AGE_NS ||
                nowNs - key.usedNs > (key == partner.newestOpeningKey ? FORGET_NS : OLD_KEY_NS));
            if (null != partner.sealingKey && nowNs - partner.sealingKey.sinceNs > MAX_KEY_AGE_NS)
            {
                partner.sealingKey = null;
            }
            hasChanged |= dropKeysOfEndedCertificates(partner);
            // A partner that was refused may come back at once with another certificate, and still owns its streams.
            if (partner.openingKeys.isEmpty() && nowNs - partner.droppedNs > OLD_KEY_NS)
            {
                forget(partner);
            }
        }
        if (hasChanged)
        {
            publishKeys();
        }
        reportLosses();
    }

    /** Members keep each other's keys, so that a forgotten renewal does not stop the cluster at once. */
    private boolean dropKeysOfEndedCertificates(final Partner partner)
    {
        final Instant now = Instant.now();
        final boolean hasDropped = !partner.isMember() && partner.openingKeys.removeIf(key ->
            key.chain.stream().anyMatch(certificate -> now.isAfter(certificate.getNotAfter().toInstant())) &&
            isRefused(key, now));
        if (hasDropped && partner.openingKeys.isEmpty())
        {
            dropKeys(partner);
        }
        else if (hasDropped)
        {
            partner.newestOpeningKey = partner.openingKeys.getLast();
        }
        return hasDropped;
    }

    /** Whether the present files refuse the certificate of a key at a time. A member reports one in use. */
    private boolean isRefused(final DatagramKey.Opening key, final Instant time)
    {
        try
        {
            credentials.admit(key.chain, time);
            return false;
        }
        catch (final GeneralSecurityException ex)
        {
            if (isMember() && key == key.sender.newestOpeningKey && System.nanoTime() - key.usedNs < IN_USE_NS)
            {
                losses.add("the connections of '" + key.sender.name + "' end, because " + ex.getMessage());
            }
            return true;
        }
    }

    void readFiles()
    {
        try
        {
            final Credentials.Texts texts = Credentials.Texts.read(directory);
            // A file that is being written may be valid, and lack the line that refuses a name.
            final boolean isSettled = texts.equals(lastRead);
            lastRead = texts;
            if (isSettled && !texts.equals(credentials.texts))
            {
                // New roles take effect even if they refuse this process, or its certificate has expired.
                final Credentials next = new Credentials(texts);
                final boolean isOnlyRoles = texts.certificate().equals(credentials.texts.certificate()) &&
                    texts.authorities().equals(credentials.texts.authorities());
                replace(isOnlyRoles ? next : next.check(isMember()));
            }
            hasReadFailed = false;
        }
        catch (final IOException | GeneralSecurityException ex)
        {
            // Files are replaced one after the other, so they need not fit together at the first look.
            if (hasReadFailed)
            {
                warn("the earlier certificates and roles stay in force, because in " + directory + ", " +
                    ex.getMessage());
            }
            hasReadFailed = true;
        }
    }

    /**
     * Judges each key by the certificate that was presented in its key exchange. A thief of an old certificate can
     * claim the process of its owner, and must not gain from the owner's new one.
     */
    private synchronized void replace(final Credentials next)
    {
        credentials = next;
        for (final Partner partner : partners.values())
        {
            if (partner.openingKeys.removeIf(key -> isRefused(key, key.exchanged)) && partner.openingKeys.isEmpty())
            {
                // If it still runs it asks again, and learns of the refusal.
                dropKeys(partner);
            }
            else if (!partner.openingKeys.isEmpty())
            {
                partner.newestOpeningKey = partner.openingKeys.getLast();
                final ClientIdentity identity = judge(partner.newestOpeningKey);
                partner.openingKeys.removeIf(key -> !identity.equals(judge(key)));
                changeRole(partner, identity);
            }
            if (null != partner.sealingKey && !Objects.equals(partner.identity, judge(partner.sealingKey)))
            {
                partner.sealingKey = null;
            }
        }
        publishKeys();
        round.incrementAndGet();
        reportLosses();
    }

    private void changeRole(final Partner partner, final ClientIdentity identity)
    {
        final ClientIdentity.Role before = partner.identity.role();
        partner.identity = identity;
        if (isMember() && !identity.role().includes(before))
        {
            losses.add("the role of '" + partner.name + "' is lowered from " + before + " to " + identity.role() +
                " by the file " + Credentials.ROLES_FILE);
            if (!identity.role().includes(ClientIdentity.Role.WRITE))
            {
                // No reply code says this to clients of all versions. But every client asks a silent member for new
                // keys, and that answer names its role.
                dropKeys(partner);
            }
        }
    }

    /** Null if the present files refuse the certificate of a key. One that has only expired since then passes. */
    private ClientIdentity judge(final DatagramKey key)
    {
        try
        {
            return credentials.admit(key.chain, key.exchanged);
        }
        catch (final GeneralSecurityException ignore)
        {
            return null;
        }
    }

    @Override
    public void close()
    {
        timer.shutdownNow();
        workers.shutdownNow();
    }
}
