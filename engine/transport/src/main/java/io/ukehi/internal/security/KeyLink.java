package io.ukehi.internal.security;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import org.agrona.CloseHelper;

/**
 * The link to the member at one UDP address. This process asks for keys at the same address with TCP: at first, when
 * the keys are old, when its own files have changed, and when the member is silent, since it may have restarted.
 */
public final class KeyLink
{
    private static final long SILENCE_NS = SECONDS.toNanos(2);
    /** A driver sends on each link once a second, so after a longer gap this process has stood still. */
    private static final long OWN_PAUSE_NS = MILLISECONDS.toNanos(1_250);
    /** The member's datagrams may then still wait in the socket, so its silence means nothing for so long. */
    static final long CATCH_UP_NS = MILLISECONDS.toNanos(200);
    /** A connection that is refused costs little. */
    private static final long CONNECT_PAUSE_NS = MILLISECONDS.toNanos(100);
    private static final long HANDSHAKE_PAUSE_NS = SECONDS.toNanos(1);
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    /** A start or restart is no reason for a warning. The alert for a member that is down waits as long. */
    private static final long WARNING_DELAY_NS = SECONDS.toNanos(60);

    private final Keyring keyring;
    private final boolean isPlainAllowed;
    private final Map<InetSocketAddress, String> problems;
    private volatile Partner partner;
    private volatile long heardNs = System.nanoTime();
    private long sentNs = heardNs;
    private long resumedNs = heardNs - CATCH_UP_NS;
    /** Hands the fields below from the driver's thread to the asking one, and back. */
    volatile boolean isAsking;
    volatile boolean isClosed;
    private int exchangedRound;
    private long nextAskNs = heardNs - HANDSHAKE_PAUSE_NS;
    private long failingSinceNs;
    private boolean isFailing;
    private boolean hasAsked;

    /**
     * @param isPlainAllowed whether to give up a silent member that gives no keys, since it may now be without any.
     * @param problems       in which the keyring's threads keep why the member gives no keys.
     */
    public KeyLink(final Keyring keyring, final boolean isPlainAllowed, final Map<InetSocketAddress, String> problems)
    {
        this.keyring = keyring;
        this.isPlainAllowed = isPlainAllowed;
        this.problems = problems;
    }

    /** Null if no member has given keys, or it is a member no longer. */
    public Partner partner()
    {
        final Partner known = partner;
        return null != known && known.isMember() ? known : null;
    }

    /** Driver's thread: the partner has answered a datagram. */
    public void onHeard(final long nowNs)
    {
        heardNs = nowNs;
    }

    /** Driver's thread, before each datagram: begins a key exchange if one is due. */
    public void onSend(final InetSocketAddress address, final long nowNs)
    {
        // Only one pause excuses a silence, or a client that is seldom polled would never ask.
        resumedNs = nowNs - sentNs > OWN_PAUSE_NS && heardNs - resumedNs >= 0 ? nowNs : resumedNs;
        sentNs = nowNs;
        if (isAsking || nowNs - nextAskNs < 0)
        {
            return;
        }
        final Partner known = partner();
        final boolean isSilent = nowNs - heardNs > SILENCE_NS;
        if (null == known || known.needsKeys(nowNs, keyring.renewalNs) || exchangedRound != keyring.round.get() ||
            isSilent && nowNs - resumedNs >= CATCH_UP_NS)
        {
            isAsking = true;
            if (!hasAsked && !keyring.isMember())
            {
                keyring.rights.onFirstAttempt(this);
            }
            hasAsked = true;
            try
            {
                keyring.workers.execute(() -> ask(address, nowNs));
            }
            catch (final RejectedExecutionException ignore)
            {
                // The keyring is closed.
            }
            catch (final OutOfMemoryError ex)
            {
                onNoThread(address, ex, nowNs);
            }
        }
        else if (!isSilent)
        {
            // The member has only been silent for a while.
            isFailing = false;
        }
    }

    /** The machine gives no thread for the moment. The driver goes on with the keys that it has. */
    private void onNoThread(final InetSocketAddress address, final OutOfMemoryError error, final long nowNs)
    {
        nextAskNs = nowNs + HANDSHAKE_PAUSE_NS;
        isAsking = false;
        final String problem = "cannot ask " + nameOf(address) + " for keys: " + error.getMessage();
        problems.put(address, problem);
        keyring.warn(problem);
    }

    private void ask(final InetSocketAddress address, final long askedNs)
    {
        final int round = keyring.round.get();
        long pauseNs = CONNECT_PAUSE_NS;
        Future<?> deadline = null;
        try (Socket socket = new Socket(Proxy.NO_PROXY))
        {
            socket.connect(address, CONNECT_TIMEOUT_MS);
            pauseNs = HANDSHAKE_PAUSE_NS;
            socket.setSoTimeout((int)KeyExchange.TIMEOUT_MS);
            deadline = keyring.timer.schedule(
                () -> CloseHelper.quietClose(socket), KeyExchange.TIMEOUT_MS, MILLISECONDS);
            partner = KeyExchange.ask(keyring, socket);
            heardNs = System.nanoTime();
            exchangedRound = round;
            isFailing = false;
            pauseNs = CONNECT_PAUSE_NS;
            problems.remove(address);
            if (!keyring.isMember())
            {
                keyring.rights.onGranted(this, nameOf(address), partner.grantedRole);
            }
        }
        catch (final IOException | GeneralSecurityException | RuntimeException ex)
        {
            onFailure(address, ex, HANDSHAKE_PAUSE_NS == pauseNs, askedNs);
        }
        finally
        {
            if (null != deadline)
            {
                deadline.cancel(false);
            }
            nextAskNs = System.nanoTime() + pauseNs;
            isAsking = false;
        }
    }

    private void onFailure(
        final InetSocketAddress address, final Exception failure, final boolean isConnected, final long askedNs)
    {
        failingSinceNs = isFailing ? failingSinceNs : askedNs;
        isFailing = true;
        if (isPlainAllowed && System.nanoTime() - heardNs > SILENCE_NS)
        {
            partner = null;
        }
        // The alert of TLS does not say what is wrong with a certificate, and a reset may overtake it.
        final String ownFault = isConnected ? keyring.credentials.ownFault() : null;
        final String problem = "no keys from " + nameOf(address) + " (TCP): " + (null != ownFault ? ownFault :
            TlsFailures.reasonOf(failure) + (!isConnected ? ". It may be down, or without security. Check that it " +
            "runs, and that its ports are open for TCP as well as UDP" :
            TlsFailures.isBreak(failure) ? ". It may be without security, or its " + Credentials.CA_FILE + " may " +
            "lack the CA of this process's certificate. Its log may say more" : ". Its log may say more"));
        problems.put(address, problem);
        // A member that still answers with the earlier keys also goes by the earlier role.
        if (askedNs - heardNs > SILENCE_NS || null == partner())
        {
            if (null != ownFault || TlsFailures.isRefusal(failure))
            {
                keyring.rights.onRefused(this, problem);
            }
            else
            {
                keyring.rights.onGone(this);
                if (!keyring.isMember())
                {
                    // The member may come back with its old keys, and only a key exchange brings its answer back.
                    exchangedRound = keyring.round.get() - 1;
                }
            }
        }
        final boolean isLasting =
            isConnected && !TlsFailures.isBreak(failure) || askedNs - failingSinceNs > WARNING_DELAY_NS;
        // A client can do without a silent member, and so can a cluster that switches security on or off. But keys that
        // are in use will expire.
        final boolean isInUse = null != partner() && askedNs - heardNs <= SILENCE_NS;
        if (isLasting && (isInUse || keyring.isMember() && !isPlainAllowed))
        {
            keyring.warn(problem);
        }
    }

    private static String nameOf(final InetSocketAddress address)
    {
        return address.getHostString() + ":" + address.getPort();
    }

    /** This process sends no more datagrams through the link's socket. */
    public void close()
    {
        isClosed = true;
        keyring.rights.onGone(this);
    }
}
