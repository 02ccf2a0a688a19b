package io.ukehi.node;

import static io.ukehi.node.NodeContext.AERON_DIR;
import static io.ukehi.node.NodeContext.DATA_DIR;
import static io.ukehi.node.NodeContext.DEMOTION_TIMEOUT;
import static io.ukehi.node.NodeContext.DRIVER_MODE;
import static io.ukehi.node.NodeContext.ELECTION_TIMEOUT_MAX;
import static io.ukehi.node.NodeContext.ELECTION_TIMEOUT_MIN;
import static io.ukehi.node.NodeContext.HEARTBEAT_INTERVAL;
import static io.ukehi.node.NodeContext.HTTP_ENDPOINT;
import static io.ukehi.node.NodeContext.HTTP_TOKEN;
import static io.ukehi.node.NodeContext.IPC_GROUP;
import static io.ukehi.node.NodeContext.LISTEN_HOST;
import static io.ukehi.node.NodeContext.MAX_APPEND_LENGTH;
import static io.ukehi.node.NodeContext.MAX_INFLIGHT_LENGTH;
import static io.ukehi.node.NodeContext.MAX_LENGTH;
import static io.ukehi.node.NodeContext.MAX_MEMBERS;
import static io.ukehi.node.NodeContext.MEMBERS;
import static io.ukehi.node.NodeContext.MEMBER_ID;
import static io.ukehi.node.NodeContext.READ_LEASE_MARGIN;
import static io.ukehi.node.NodeContext.SECURITY_DIR;
import static io.ukehi.node.NodeContext.SEGMENT_LENGTH;
import static io.ukehi.node.NodeContext.SEGMENT_LENGTH_DEFAULT;
import static io.ukehi.node.NodeContext.SNAPSHOT_LAG_ENTRIES;
import static io.ukehi.node.NodeContext.SNAPSHOT_TAIL_ENTRIES;

import io.aeron.CommonContext;
import io.ukehi.internal.aeron.driver.GroupAccess;
import io.ukehi.internal.aeron.encryption.DriverSecurity;
import io.ukehi.internal.checks.EntryRange;
import io.ukehi.internal.http.HttpAddress;
import io.ukehi.internal.http.HttpToken;
import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.os.Platform;
import io.ukehi.internal.protocol.Block;
import io.ukehi.internal.settings.NodeAddress;
import io.ukehi.internal.settings.SecuritySetting;
import io.ukehi.internal.settings.Setting;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.shm.MemberDriver;
import io.ukehi.internal.statemachine.SkippedCall;
import io.ukehi.log.Durability;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.Strings;

/** Checks the settings of a {@link NodeContext} against each other, and sets the defaults that depend on others. */
final class SettingsCheck
{
    private static final String DEFAULT_PARENT = "ukehi-data";

    private final NodeContext context;
    private final Settings settings;
    private final List<String> problems;

    SettingsCheck(final NodeContext context)
    {
        this.context = context;
        settings = context.settings;
        problems = settings.problems();
    }

    /** Returns a sentence for each wrong setting. Call it once. */
    List<String> conclude()
    {
        concludeStorage();
        checkReplication();
        concludeDriver();
        checkHttp();
        checkForm(NodeContext.CHECK_ACCEPT_PROP_NAME, () -> EntryRange.parse(context.checkAccept()));
        checkForm(NodeContext.SKIP_ENTRY_PROP_NAME, () -> SkippedCall.parse(context.skipEntry()));
        Settings.checkGiven(context.stateMachine(), "stateMachine", problems);
        Settings.checkGiven(context.commandListener(), "commandListener", problems);
        Settings.checkGiven(context.errorHandler(), "errorHandler", problems);
        if (problems.isEmpty())
        {
            checkExposure(context, problems);
            checkLastingDirectory(context, problems);
        }
        return problems;
    }

    /**
     * Checks that other members can reach all addresses, because they are written into the log when a cluster begins.
     *
     * @throws ConfigurationException if a member of a larger cluster cannot be reached at its address.
     */
    static void checkReachable(final NodeContext context)
    {
        final List<String> problems = new ArrayList<>();
        context.parts.addresses.forEach(member -> member.checkReachable(problems));
        if (!problems.isEmpty() && (context.parts.addresses.size() > 1 || context.joining()))
        {
            throw new ConfigurationException(problems);
        }
    }

    /**
     * Adds a problem if other hosts could reach a member without security, and its operator has not asked for that.
     * A name that is still unknown passes, so {@link #refuseExposure} has to follow before the member listens there.
     */
    private static void checkExposure(final NodeContext context, final List<String> problems)
    {
        if (context.parts.isSecured() || SecuritySetting.isOff(context.securityDirectoryName()))
        {
            return;
        }
        final InetSocketAddress own = new InetSocketAddress(context.parts.listen().host(), 0);
        final InetSocketAddress http = context.parts.isHttpOn() ? HttpAddress.parse(context.httpEndpoint(), 0) : null;
        if (isExposed(own))
        {
            problems.add(refusal(context, "this member at " + own.getHostString()));
        }
        else if (null != http && isExposed(http))
        {
            problems.add(refusal(context, "this member's HTTP endpoint at " + http.getHostString()));
        }
    }

    /** @throws ConfigurationException if {@link #checkExposure} finds a problem, now that the names are known. */
    static void refuseExposure(final NodeContext context)
    {
        final List<String> problems = new ArrayList<>();
        checkExposure(context, problems);
        checkLastingDirectory(context, problems);
        if (!problems.isEmpty())
        {
            throw new ConfigurationException(problems);
        }
    }

    private static boolean isExposed(final InetSocketAddress address)
    {
        return !address.isUnresolved() && !address.getAddress().isLoopbackAddress();
    }

    private static String refusal(final NodeContext context, final String place)
    {
        final String name = SECURITY_DIR.property();
        final String remedy = DriverMode.EXTERNAL == context.driverMode() ?
            "An external media driver has no security, so leave " + DRIVER_MODE.property() + " unset. " : "";
        return name + " is not set, and other hosts can reach " + place + ". " + remedy + SecuritySetting.REMEDY +
            ". Then name that directory in " + name + ". If every host that reaches the member may read and change " +
            "everything, set " + name + "=" + SecuritySetting.OFF + " instead";
    }

    /** A member that serves other hosts is no experiment, so it must find its data again at its next start. */
    private static void checkLastingDirectory(final NodeContext context, final List<String> problems)
    {
        if (!isExposed(new InetSocketAddress(context.parts.listen().host(), 0)))
        {
            return;
        }
        final Path directory = Path.of(context.dataDirectoryName()).toAbsolutePath();
        final boolean isDefault = Path.of(context.dataDirectoryName()).startsWith(DEFAULT_PARENT);
        if (isDefault && !Files.exists(directory.resolve(IdentityFile.FILE_NAME)))
        {
            problems.add(DATA_DIR.property() + " has its default, and " + directory + " has no data. That place " +
                "changes with the working directory, so give a member at a network address an absolute path");
        }
        final String fileSystem =
            Platform.fileSystemOf(Stream.iterate(directory, Path::getParent).filter(Files::exists).findFirst().get());
        if (Durability.ASYNC != context.durability() && List.of("tmpfs", "ramfs").contains(fileSystem))
        {
            problems.add(DATA_DIR.property() + ": " + directory + " is on " + fileSystem + ", which a reboot " +
                "empties. Use a disk, or accept that loss with " + NodeContext.DURABILITY_PROP_NAME + "=ASYNC");
        }
    }

    private void checkForm(final String property, final Runnable parser)
    {
        try
        {
            parser.run();
        }
        catch (final IllegalArgumentException ex)
        {
            problems.add(property + ": " + ex.getMessage());
        }
    }

    private void concludeStorage()
    {
        if (Strings.isEmpty(context.dataDirectoryName()))
        {
            context.dataDirectoryName(DEFAULT_PARENT + File.separator + "node-" + context.memberId());
        }
        if (context.groups() > 1)
        {
            context.dataDirectoryName(context.dataDirectoryName() + File.separator + "group-" + context.groupId());
        }
        final Path directory = Path.of(context.dataDirectoryName());
        check(!Files.exists(directory) || Files.isDirectory(directory), DATA_DIR, "a directory, or nothing yet");
        concludeMembers(Files.exists(directory.resolve(IdentityFile.FILE_NAME)));
        final long least =
            BitUtil.align(Math.clamp(context.maxCommandLength(), Block.MAX_LENGTH, MAX_LENGTH) + 8192L, 4096);
        if (!settings.isSet(SEGMENT_LENGTH) && context.segmentLength() < least)
        {
            context.segmentLength(2 * SEGMENT_LENGTH_DEFAULT);
        }
        check(context.segmentLength() >= least && 0 == (context.segmentLength() & 4095), SEGMENT_LENGTH,
            "a multiple of 4096, " + least + " or more, to hold the longest command, or a block of short ones");
        check(NodeContext.UNSET == context.snapshotLagEntries() ||
            context.snapshotLagEntries() >= context.snapshotTailEntries(), SNAPSHOT_LAG_ENTRIES,
            SNAPSHOT_TAIL_ENTRIES.property() + " (" + context.snapshotTailEntries() + ") or more");
    }

    /** @param hasLog whether there is a log. It has the members' addresses, and the list tells only where to listen. */
    private void concludeMembers(final boolean hasLog)
    {
        final List<String> wrong = new ArrayList<>();
        final String list = Objects.toString(context.members(), "");
        context.parts.addresses = hasLog ? NodeAddress.parseUnreachable(list, wrong) : NodeAddress.parse(list, wrong);
        wrong.forEach(problem -> problems.add(MEMBERS.property() + ": " + problem));
        check(context.parts.addresses.size() <= MAX_MEMBERS, MEMBERS, "1 to " + MAX_MEMBERS + " members");
        check(!wrong.isEmpty() || null != context.parts.own(), MEMBER_ID,
            "one of those in " + MEMBERS.property() + " (" + context.members() + ")");
        if (!Strings.isEmpty(context.listenHost()))
        {
            context.listenHost("*".equals(context.listenHost()) ? "0.0.0.0" : context.listenHost());
            check(NodeAddress.isHost(context.listenHost()), LISTEN_HOST,
                "a host or an address without a port, or 0.0.0.0 for all of this machine");
        }
    }

    private void checkReplication()
    {
        check(context.maxInflightLength() >= context.maxAppendLength(), MAX_INFLIGHT_LENGTH,
            MAX_APPEND_LENGTH.property() + " (" + context.maxAppendLength() + ") or more");
        check(context.electionTimeoutMinNs() > context.heartbeatIntervalNs(), ELECTION_TIMEOUT_MIN,
            "more than " + named(HEARTBEAT_INTERVAL));
        check(context.electionTimeoutMaxNs() > context.electionTimeoutMinNs(), ELECTION_TIMEOUT_MAX,
            "more than " + named(ELECTION_TIMEOUT_MIN));
        check(0 == context.demotionTimeoutNs() || context.demotionTimeoutNs() > context.electionTimeoutMaxNs(),
            DEMOTION_TIMEOUT, "0ns, or more than " + named(ELECTION_TIMEOUT_MAX));
        final long leaseNs = context.electionTimeoutMinNs() - context.readLeaseMarginNs();
        check(!context.readLease() || context.readLeaseMarginNs() > 0 && leaseNs > context.heartbeatIntervalNs(),
            READ_LEASE_MARGIN, "more than 0 and less than " + named(ELECTION_TIMEOUT_MIN) + " less " +
            named(HEARTBEAT_INTERVAL) + ", or no lease outlives a heartbeat");
    }

    private void concludeDriver()
    {
        final boolean isExternal = DriverMode.EXTERNAL == context.driverMode();
        if (context.parts.isSecured())
        {
            check(!isExternal, SECURITY_DIR,
                "off or unset where " + DRIVER_MODE.property() + " is EXTERNAL, since that driver would not encrypt");
            DriverSecurity.check(SECURITY_DIR.property(), context.securityDirectoryName(), true, problems);
        }
        if (!Strings.isEmpty(context.ipcGroup()))
        {
            check(!isExternal, IPC_GROUP, "unset where " + DRIVER_MODE.property() + " is EXTERNAL, since that " +
                "driver creates its own files: start it with the group and with umask 007");
            Optional.ofNullable(GroupAccess.problem(context.ipcGroup()))
                .ifPresent(problem -> problems.add(IPC_GROUP.property() + ": " + problem));
        }
        if (isExternal)
        {
            check(!Strings.isEmpty(context.aeronDirectoryName()), AERON_DIR,
                "the directory of a running media driver where " + DRIVER_MODE.property() + " is EXTERNAL");
        }
        else if (Strings.isEmpty(context.aeronDirectoryName()))
        {
            context.aeronDirectoryName(MemberDriver.directoryName(
                CommonContext.getAeronDirectoryName(), context.clusterId(), context.groupId(), context.memberId(),
                Path.of(context.dataDirectoryName())));
            context.parts.isAeronDirectoryOwn = true;
        }
    }

    private void checkHttp()
    {
        check(!context.parts.isHttpOn() || null != HttpAddress.parse(context.httpEndpoint(), 1), HTTP_ENDPOINT,
            "HOST:PORT, HOST or " + HttpAddress.OFF);
        final List<String> wrong = new ArrayList<>();
        HttpToken.read(context.httpToken(), wrong);
        wrong.forEach(problem -> problems.add(HTTP_TOKEN.property() + ": " + problem));
    }

    private void check(final boolean holds, final Setting<?> setting, final String right)
    {
        settings.check(holds, setting, right, problems);
    }

    /** A setting and its value. */
    private <T> String named(final Setting<T> setting)
    {
        return setting.property() + " (" + setting.printer().apply(settings.get(setting)) + ")";
    }
}
