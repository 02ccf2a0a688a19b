package io.ukehi.internal.cli;

import io.ukehi.client.ClientConfigurationException;
import io.ukehi.client.ClientContext;
import io.ukehi.client.ClientTimeoutException;
import io.ukehi.client.ClusterMember;
import io.ukehi.client.ClusterStatus;
import io.ukehi.client.MemberStatus;
import io.ukehi.client.UkehiClient;
import io.ukehi.client.UkehiClientException;
import io.ukehi.codecs.client.MessageHeaderDecoder;
import io.ukehi.internal.cli.common.ClusterOptions;
import io.ukehi.internal.client.link.ClusterIdentities;
import io.ukehi.internal.http.ClusterTimeText;
import io.ukehi.raft.MemberState;
import java.util.HashMap;
import java.util.Map;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks all members for their status: over HTTP if all answer there, because a client takes longer to open. */
final class StatusSource implements AutoCloseable
{
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    /** An endpoint that does not answer soon is not there, or behind a firewall. */
    private static final long HTTP_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClusterOptions cluster;
    private final long timeoutNs;
    private final List<ClientContext> contexts;
    private final UkehiClient[] clients;
    /** The members' answers when asked for their number of groups. With one group, the first read reuses them. */
    private List<HttpStatus.Answer> firstAnswers;
    /** Whether no member has answered that question, so that the first read need not wait again. */
    private boolean isSilent;

    /**
     * The status of a group.
     *
     * @param answers   of the members that have answered over HTTP.
     * @param allowed   the clusters that the settings name.
     * @param outsiders the ids of the nodes that answer, but were never added or have been removed.
     * @param refusals  by the member's id: why a member of another protocol version gives no status.
     */
    record Group(
        int id, ClusterStatus status, List<HttpStatus.Answer> answers, ClusterIdentities allowed,
        List<Integer> outsiders, Map<Integer, String> refusals)
    {
        /** Lines with what members say only over HTTP. */
        List<String> notes()
        {
            final Stream<String> limits = answers.stream()
                .filter(answer -> answer.status().nodeId() == status.leaderId())
                .flatMap(answer -> answer.limits().stream());
            return Stream.concat(limits, answers.stream().flatMap(answer -> Stream.of(
                !answer.isDiskFull() ? null :
                "has a full disk: its data directory needs " + answer.missingDiskBytes() + " more bytes",
                answer.plain(),
                null == answer.tooSmall() ? null : "is too small: it " + answer.tooSmall(),
                answer.certificate(), null == answer.archive() ? null : answer.archive().note(),
                answer.status().nodeId() == status.leaderId() ? answer.keys() : null,
                answer.status().nodeId() != status.leaderId() || Math.abs(answer.clockOffsetSeconds()) < 1 ? null :
                "finds that " + ClusterTimeText.describe(answer.clockOffsetSeconds()))
                .filter(Objects::nonNull).map(note -> String.format("%6d  %s", answer.status().nodeId(), note))))
                .toList();
        }

        /** Whether a member says that others refuse its certificate. */
        boolean isAnyLockedOut()
        {
            return answers.stream().anyMatch(HttpStatus.Answer::isCertificateRefused);
        }

        /** Whether a member belongs to another cluster than the settings name. */
        boolean isForeign()
        {
            return status.members().stream()
                .anyMatch(member -> 0 != member.identity() && !allowed.allows(member.identity()));
        }
    }

    StatusSource(final ClusterOptions cluster)
    {
        this.cluster = cluster;
        timeoutNs = Math.min(cluster.timeoutNs(), MAX_WAIT_NS);
        firstAnswers = ask(cluster.given().groups(1));
        if (!HttpStatus.learnGroupCount(cluster, firstAnswers))
        {
            try
            {
                cluster.learnGroupCount(timeoutNs).close();
            }
            catch (final ClientTimeoutException ignore)
            {
                isSilent = true;
                cluster.onGroupCount(0);
            }
        }
        contexts = cluster.contextsOfKeys();
        clients = new UkehiClient[contexts.size()];
    }

    /** Leaves a member of another protocol version to the client, which names that version. */
    private List<HttpStatus.Answer> ask(final ClientContext context)
    {
        return HttpStatus.ask(context, cluster.local(), false, Math.min(timeoutNs, HTTP_WAIT_NS)).stream()
            .map(answer -> null == answer || MessageHeaderDecoder.SCHEMA_VERSION != answer.clientProtocol() ?
            null : answer).toList();
    }

    /** Before the first read: whether any member has answered, so that the number of groups is known. */
    boolean hasFoundMember()
    {
        return !isSilent;
    }

    /** Asks all groups at the same time, because a silent member costs each the whole wait. */
    List<Group> read()
    {
        try
        {
            return IntStream.range(0, clients.length)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> read(i), task -> new Thread(task).start()))
                .toList().stream().map(CompletableFuture::join).toList();
        }
        catch (final CompletionException ex)
        {
            throw ex.getCause() instanceof final RuntimeException cause ? cause : ex;
        }
        finally
        {
            firstAnswers = null;
            isSilent = false;
        }
    }

    private Group read(final int index)
    {
        final ClientContext context = contexts.get(index);
        final ClusterIdentities allowed = HttpStatus.allowedClusters(context);
        final List<HttpStatus.Answer> asked =
            null == firstAnswers || context.groups() > 1 ? ask(context) : firstAnswers;
        final List<HttpStatus.Answer> answers = ofGroup(context, asked);
        final ClusterStatus status =
            new ClusterStatus(answers.stream().map(HttpStatus.Answer::status).toList(), List.of());
        if (answers.size() == asked.size())
        {
            return new Group(context.groupId(), status, answers, allowed, outsiders(index, status), Map.of());
        }
        try
        {
            client(index);
        }
        catch (final ClientConfigurationException ex)
        {
            final Group overHttp = new Group(context.groupId(), status, answers, allowed, List.of(), Map.of());
            if (!overHttp.isAnyLockedOut())
            {
                throw ex;
            }
            // The command has the expired certificate of this machine's member, and can show only what HTTP has said.
            return overHttp;
        }
        final Duration timeout = isSilent ? Duration.ZERO : Duration.ofNanos(timeoutNs);
        final ClusterStatus ofClient = client(index).clusterStatus(timeout);
        // Some warnings come only over HTTP, and a JVM that has just started may have missed a live member's answer.
        final List<HttpStatus.Answer> retried =
            null != firstAnswers && ofClient.members().size() > answers.size() ? ask(context) : asked;
        final List<HttpStatus.Answer> merged = IntStream.range(0, asked.size())
            .mapToObj(i -> null == retried.get(i) ? asked.get(i) : retried.get(i)).toList();

        return new Group(context.groupId(), ofClient, ofGroup(context, merged), allowed, outsiders(index, ofClient),
            refusals(index, ofClient));
    }

    private Map<Integer, String> refusals(final int index, final ClusterStatus status)
    {
        final Map<Integer, String> refusals = new HashMap<>();
        for (final int id : status.silent())
        {
            try
            {
                client(index).status(id, Duration.ZERO);
            }
            catch (final ClientTimeoutException ignore)
            {
                // The member is silent indeed.
            }
            catch (final UkehiClientException ex)
            {
                refusals.put(id, ex.getMessage());
            }
        }
        return refusals;
    }

    private static List<HttpStatus.Answer> ofGroup(final ClientContext context, final List<HttpStatus.Answer> asked)
    {
        return asked.stream().filter(answer -> null != answer && context.groupId() == answer.groupId()).toList();
    }

    private UkehiClient client(final int index)
    {
        clients[index] = null == clients[index] ? UkehiClient.openForQueries(contexts.get(index)) : clients[index];
        return clients[index];
    }

    /** A node that follows no leader may also be a member that restarts, so the leader's list of members decides. */
    private List<Integer> outsiders(final int index, final ClusterStatus status)
    {
        final List<MemberStatus> unled = status.members().stream().filter(member -> member.leaderId() <= 0).toList();
        if (unled.isEmpty() || status.leaderId() <= 0 || status.clusters().size() > 1)
        {
            return List.of();
        }
        try
        {
            final List<Integer> ids =
                client(index).members(Duration.ofNanos(timeoutNs)).stream().map(ClusterMember::id).toList();
            return unled.stream().map(MemberStatus::nodeId).filter(id -> !ids.isEmpty() && !ids.contains(id)).toList();
        }
        catch (final UkehiClientException ignore)
        {
            // Without a certificate only HTTP answers. If all voters are up to date, a node without a cluster is none.
            final boolean isWhole = status.members().stream().map(MemberStatus::quorum)
                .anyMatch(quorum -> quorum.voters() > 0 && quorum.upToDate() == quorum.voters());
            return unled.stream()
                .filter(member -> isWhole && 0 == member.identity() && MemberState.RECOVERING != member.state())
                .map(MemberStatus::nodeId).toList();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(clients);
    }
}
