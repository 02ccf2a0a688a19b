package io.ukehi.node;

import static io.ukehi.node.NodeContext.UNSET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.internal.log.IdentityFile;
import io.ukehi.internal.settings.Settings;
import io.ukehi.internal.storage.FileStorage;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.log.CorruptionPolicy;
import io.ukehi.log.Durability;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeContextTest
{
    private static final String MEMBERS = "1=localhost:9001:9101,2=localhost:9002:9102,3=localhost:9003:9103";

    @TempDir
    private Path directory;

    private final Map<String, String> environment = new HashMap<>();
    private final Properties file = new Properties();

    @AfterEach
    void clearProperties()
    {
        System.getProperties().keySet().removeIf(name -> name.toString().startsWith("ukehi."));
    }

    private NodeContext context()
    {
        return NodeContext.of(file, environment);
    }

    /** One with all that is required. */
    private NodeContext good()
    {
        return context().memberId(2).members(MEMBERS).stateMachine(new KvStateMachine())
            .dataDirectoryName(directory.toString());
    }

    private NodeContext open()
    {
        return good().securityDirectoryName("off");
    }

    private static List<String> problems(final NodeContext context)
    {
        return assertThrows(ConfigurationException.class, context::conclude).problems();
    }

    @ParameterizedTest
    @CsvSource({
        "archive.retention, 1M, 30d", "archive.retention, 6m, min", "archive.retention, 6 M, 30d",
        "archive.retention, 6mo, 30d", "archive.retention, 4w, 30d", "archive.retention, P1M, 30d",
        "archive.retention, 30, 30d", "keys.retention, 1M, 30d", "archive.length, 500, g", "archive.backlog, 4, g",
        "archive.dir, s3://bucket/ukehi, /mnt/archive", "archive.dir, nas:/export, /mnt/archive",
        "archive.dir, backup@nas.example:ukehi, /mnt/archive", "archive.dir, [fd00::1]:/export, /mnt/archive",
        "archive.dir, //no-such-nas/archive, /mnt/archive", "data.dir, s3://bucket, plain path"})
    void shouldNotGuessAValueThatCanLoseData(final String name, final String value, final String advice)
    {
        file.setProperty("ukehi." + name, value);
        final String problem = problems(context().memberId(2).members(MEMBERS)).toString();
        assertTrue(problem.contains("ukehi." + name) && problem.contains(advice), problem);
    }

    @Test
    void shouldTakeMinutesWhereTheyAreClear()
    {
        file.setProperty("ukehi.archive.retention", "90 min");
        file.setProperty("ukehi.keys.retention", "10m");
        assertEquals(TimeUnit.MINUTES.toNanos(90), good().conclude().archiveRetentionNs());
        assertEquals(TimeUnit.MINUTES.toNanos(10), good().conclude().keysRetentionNs());
        assertEquals(1, problems(good().archiveDirectoryName("s3://bucket")).size());
    }

    private static List<Long> ruledSnapshotSettings(final NodeContext context)
    {
        return LongStream.of(
            context.snapshotEntries(), context.snapshotLogMax(), context.snapshotWriteRate(),
            context.snapshotRetention(), context.snapshotTailEntries(), context.snapshotLagEntries(),
            context.snapshotTransferRate()).boxed().toList();
    }

    @Test
    void shouldSayUnsetWhileARuleForSnapshotsApplies()
    {
        final NodeContext ruled = good().conclude();
        assertEquals(Collections.nCopies(7, (long)UNSET), ruledSnapshotSettings(ruled));

        file.setProperty("ukehi.snapshot.entries", "0");
        file.setProperty("ukehi.snapshot.tail.entries", "5");
        assertEquals(0, good().conclude().snapshotEntries());
        assertEquals(ruled.parts.snapshotPolicy(),
            good().snapshotEntries(UNSET).snapshotTailEntries(UNSET).conclude().parts.snapshotPolicy());
    }

    @Test
    void shouldRefuseMinusOneInATextBecauseItMayMeanNoLimit()
    {
        file.setProperty("ukehi.snapshot.retention", "-1");
        assertEquals(List.of("ukehi.snapshot.retention = '-1': must be a whole number, 1 to 100"), problems(good()));
    }

    @Test
    void shouldCompareTailAndLagOnlyWhenBothAreSet()
    {
        good().snapshotTailEntries(200_000).conclude();
        good().snapshotLagEntries(5_000).conclude();
        assertEquals(1, problems(good().snapshotTailEntries(2).snapshotLagEntries(1)).size());
    }

    @Test
    void shouldConcludeWithDefaultsWhenOnlyWhatIsRequiredIsSet()
    {
        final NodeContext context = good().conclude();
        assertEquals(3, context.memberAddresses().size());
        assertEquals(new MemberAddress(2, "localhost", 9002, 9102), context.ownAddress());
        assertEquals(Durability.BATCH, context.durability());
        assertEquals(CorruptionPolicy.TRUNCATE_TO_LAST_GOOD, context.corruptionPolicy());
        assertEquals(150_000_000, context.electionTimeoutMinNs());
        assertEquals(300_000_000, context.electionTimeoutMaxNs());
        assertEquals(50_000_000, context.heartbeatIntervalNs());
        assertEquals(16 * 1024 * 1024, context.segmentLength());
        assertEquals(DriverMode.INVOKER, context.driverMode());
        assertNotNull(context.aeronDirectoryName());
    }

    @Test
    void shouldHoldTheLongestCommandInASegmentUnlessToldOtherwise()
    {
        final int longest = 16_383 * 1024;
        assertEquals(32 * 1024 * 1024, good().maxCommandLength(longest).conclude().segmentLength());
        final NodeContext tooShort = good().maxCommandLength(longest).segmentLength(16 * 1024 * 1024);
        assertThrows(ConfigurationException.class, tooShort::conclude);
    }

    @Test
    void shouldListenWhereItIsReachedUnlessToldOtherwise()
    {
        assertEquals(new MemberAddress(2, "localhost", 9002, 9102), good().conclude().listenAddress());
        final NodeContext context = open().listenHost("0.0.0.0").conclude();
        assertEquals(new MemberAddress(2, "0.0.0.0", 9002, 9102), context.listenAddress());
        assertEquals(new MemberAddress(2, "localhost", 9002, 9102), context.ownAddress());
        assertEquals("[::]:9102", open().listenHost("::").conclude().listenAddress().clientEndpoint());
        assertEquals("0.0.0.0", open().listenHost("*").conclude().listenAddress().host());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:9001", "host:9001", "[::]:9001", "a b", "host/24"})
    void shouldSayWhatIsRightWhenTheHostToListenOnIsNone(final String host)
    {
        assertEquals(List.of("ukehi.listen.host = '" + host + "': must be a host or an address without a port, or " +
            "0.0.0.0 for all of this machine"), problems(good().listenHost(host)));
    }

    @Test
    void shouldRefuseAWildcardForAMemberUnlessTheLogKnowsBetter()
    {
        final String members = "2=0.0.0.0:9002:9102,3=localhost:9003:9103";
        assertTrue(problems(good().members(members)).getFirst().contains("ukehi.listen.host"));
        try (FileStorage storage = FileStorage.open(directory))
        {
            IdentityFile.claim(storage, 1, 0, 2, 5);
        }
        final NodeContext context = open().members(members).conclude();
        assertEquals("0.0.0.0", context.listenAddress().host());
        // As long as no leader has written there who the members are, the list would be it.
        assertThrows(ConfigurationException.class, () -> SettingsCheck.checkReachable(context));
        SettingsCheck.checkReachable(open().members("2=0.0.0.0:9002:9102").conclude());
    }

    @Test
    void shouldTellAllThatIsWrongAtOnceWithNameValueAndWhatWouldBeRight()
    {
        file.put("ukehi.durability", "SOMETIMES");
        file.put("ukehi.election.timeout.max", "soon");
        environment.put("UKEHI_SEGMENT_LENGTH", "5000");
        final List<String> problems = problems(context()
            .memberId(9).members(MEMBERS)
            .heartbeatIntervalNs(0)
            .sessionLimit(0)
            .dataDirectoryName(directory.toString()));
        assertEquals(List.of(
            "ukehi.election.timeout.max = 'soon': must be a time with its unit, 1ns to 3600s",
            "ukehi.heartbeat.interval = 0ns: must be a time with its unit, 1ns to 3600s",
            "ukehi.durability = 'SOMETIMES': must be one of ASYNC, BATCH, EVERY",
            "ukehi.session.limit = 0: must be a whole number, 1 to 65536",
            "ukehi.member.id = 9: must be one of those in ukehi.members (" + MEMBERS + ")",
            "ukehi.segment.length = 5000: must be a multiple of 4096, 1056768 or more, to hold the longest command, " +
            "or a block of short ones",
            "stateMachine = null: must be set by the program"), problems);
        final String message = assertThrows(ConfigurationException.class, () -> context().conclude()).getMessage();
        assertTrue(message.contains("ukehi.members") && message.contains("stateMachine"), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "ukehi.member.id                 | one        | must be a whole number",
        "ukehi.election.timeout.max      | 4000s      | must be a time with its unit, 1ns to 3600s",
        "ukehi.session.timeout           | 3601s      | must be a time with its unit, 1ns to 3600s",
        "ukehi.session.timeout           | 10         | must be a time with its unit",
        "ukehi.member.id                 | 4294967298 | must be one of those in ukehi.members",
        "ukehi.members                   | 1=a:1:1    | its two ports must differ",
        "ukehi.cluster.id                | -          | must be a whole number",
        "ukehi.group.id                  | -1         | must be a whole number, 0 to 2147483647",
        "ukehi.group.id                  | 2147483648 | must be a whole number, 0 to 2147483647",
        "ukehi.durability                | NEVER      | must be one of ASYNC, BATCH, EVERY",
        "ukehi.segment.length            | 1          | must be a number of bytes, 4k to 2147483647",
        "ukehi.segment.length            | 4m1        | must be a number of bytes",
        "ukehi.segment.length            | 100k       | must be a multiple of 4096",
        "ukehi.segment.length            | 64,5m      | must be a number of bytes",
        "ukehi.segment.length            | 8g         | must be a number of bytes",
        "ukehi.max.command.length        | 0          | must be a number of bytes, 1 to 16383k",
        "ukehi.max.command.length        | 1g         | must be a number of bytes, 1 to 16383k",
        "ukehi.max.reply.length          | -1         | must be a number of bytes, 0 to 16383k",
        "ukehi.max.reply.length          | 1g         | must be a number of bytes, 0 to 16383k",
        "ukehi.election.timeout.min      | 50ms       | must be more than ukehi.heartbeat.interval (50ms)",
        "ukehi.election.timeout.min      | 150        | must be a time with its unit",
        "ukehi.election.timeout.max      | 150ms      | must be more than ukehi.election.timeout.min",
        "ukehi.heartbeat.interval        | 0s         | must be a time with its unit, 1ns to 3600s",
        "ukehi.max.append.length         | 1023       | must be a number of bytes, 1k to 16383k",
        "ukehi.max.inflight.length       | 1k         | must be ukehi.max.append.length",
        "ukehi.max.inflight.messages     | 0          | must be a whole number, 1 to 65536",
        "ukehi.max.inflight.messages     | 65537      | must be a whole number, 1 to 65536",
        "ukehi.pending.limit             | 0          | must be a whole number, 1 to 16777216",
        "ukehi.apply.limit               | 0          | must be a whole number, 1 to 2147483647",
        "ukehi.command.queue.length      | 1k         | must be a number of bytes, 64k to 512m",
        "ukehi.session.limit             | 65537      | must be a whole number, 1 to 65536",
        "ukehi.session.timeout           | 0s         | must be a time with its unit, 1ns to 3600s",
        "ukehi.leader.priority           | 256        | must be a whole number, 0 to 255",
        "ukehi.demotion.timeout          | 300ms      | must be 0ns, or more than ukehi.election.timeout.max",
        "ukehi.demotion.min.voters       | 0          | must be a whole number, 1 to 7",
        "ukehi.ipc.ingress               | yes        | must be one of true, false",
        "ukehi.driver.mode               | EXTERNAL   | the directory of a running media driver",
        "ukehi.driver.mode               | INTERNAL   | must be one of EMBEDDED, INVOKER, EXTERNAL",
        "ukehi.idle.strategy             | LAZY       | must be one of BUSY_SPIN, YIELD, BACKOFF, SLEEP",
    })
    void shouldSayWhatWouldBeRight(final String property, final String value, final String right)
    {
        file.put("ukehi.member.id", "1");
        file.put("ukehi.members", MEMBERS);
        file.put(property, value);
        final List<String> problems = problems(context()
            .stateMachine(new KvStateMachine()).dataDirectoryName(directory.toString()));
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().contains(right), problems::toString);
        final String named = right.contains("media driver") ? NodeContext.AERON_DIR_PROP_NAME : property;
        assertTrue(problems.getFirst().startsWith(named), problems::toString);
        assertTrue(problems.getFirst().contains(":") || problems.getFirst().contains(value));
    }

    @Test
    void shouldRefuseADataDirectoryThatIsAFile() throws IOException
    {
        final Path name = Files.createFile(directory.resolve("file"));
        final List<String> problems = problems(good().dataDirectoryName(name.toString()));
        assertEquals(List.of("ukehi.data.dir = '" + name + "': must be a directory, or nothing yet"), problems);
    }

    @Test
    void shouldTakeThePropertyBeforeTheEnvironmentBeforeTheFileBeforeTheDefault()
    {
        assertEquals(128, context().sessionLimit());
        file.put("ukehi.session.limit", "10");
        assertEquals(10, context().sessionLimit());
        environment.put("UKEHI_SESSION_LIMIT", "20");
        assertEquals(20, context().sessionLimit());
        System.setProperty("ukehi.session.limit", "30");
        assertEquals(30, context().sessionLimit());
        assertEquals(40, context().sessionLimit(40).sessionLimit());
    }

    @Test
    void shouldReadEveryKindOfValue() throws IOException
    {
        final Path name = directory.resolve("node.properties");
        Files.writeString(name, """
            # A comment
            ukehi.member.id = 2
            ukehi.members = %s
            ukehi.cluster.id = -7
            ukehi.durability = every
            ukehi.segment.length = 8m
            ukehi.session.timeout = 3s
            ukehi.heartbeat.interval=20ms
            ukehi.ipc.ingress = false
            ukehi.driver.mode = Invoker
            ukehi.idle.strategy = BUSY_SPIN
            """.formatted(MEMBERS));
        final NodeContext context = NodeContext.load(name)
            .stateMachine(new KvStateMachine()).dataDirectoryName(directory.toString()).conclude();
        assertEquals(2, context.ownAddress().id());
        assertEquals(-7, context.clusterId());
        assertEquals(Durability.EVERY, context.durability());
        assertEquals(8 * 1024 * 1024, context.segmentLength());
        assertEquals(3_000_000_000L, context.sessionTimeoutNs());
        assertEquals(20_000_000, context.heartbeatIntervalNs());
        assertFalse(context.ipcIngress());
        assertEquals(DriverMode.INVOKER, context.driverMode());
        assertEquals(NodeContext.Idle.BUSY_SPIN, context.idleStrategyName());
    }

    @Test
    void shouldNameWhatIsInTheFileAndNoSetting()
    {
        file.put("ukehi.sesion.limit", "10");
        file.put("colour", "red");
        assertEquals(List.of("colour: there is no such setting",
            "ukehi.sesion.limit: there is no such setting; the nearest is ukehi.session.limit"), problems(good()));
    }

    @Test
    void shouldTakeSettingsFromAMapAndLeaveOtherKeysAlone()
    {
        final NodeContext context = NodeContext.from(Map.of(
            "ukehi.member.id", 2, "ukehi.members", List.of("1=a:1:2", "2=b:1:2"), "ukehi.keys.retention", "24h",
            "ukehi.session.timeout", Duration.ofMillis(2500), "server.port", 80, "ukehi.client.endpoints", "1=a:2"));
        context.stateMachine(new KvStateMachine()).conclude();
        assertEquals("1=a:1:2,2=b:1:2", context.members());
        assertEquals(2, context.memberId());
        assertEquals(2_500_000_000L, context.sessionTimeoutNs());
        assertEquals(TimeUnit.DAYS.toNanos(1), context.keysRetentionNs());
    }

    @ParameterizedTest
    @CsvSource({
        "ukehi.witnes.required, ukehi.witness.required", "ukehi.memberId, ukehi.member.id",
        "ukehi.data.directory, ukehi.data.dir", "ukehi.election.timeout.mn, ukehi.election.timeout.min"})
    void shouldRefuseAnUnknownKeyWithTheNearestName(final String key, final String nearest)
    {
        final Properties defaults = new Properties();
        defaults.setProperty(key, "1");
        assertEquals(List.of(key + ": there is no such setting; the nearest is " + nearest),
            problems(NodeContext.from(new Properties(defaults)).alone().stateMachine(new KvStateMachine())));
    }

    @Test
    void shouldRefuseAMarginThatLeavesNoLease()
    {
        final NodeContext context = good().readLease(true).readLeaseMarginNs(100_000_000);
        final List<String> problems = problems(context);
        assertEquals(1, problems.size(), problems::toString);
        assertTrue(problems.getFirst().startsWith("ukehi.read.lease.margin = 100ms: must be "), problems::toString);
        context.readLeaseMarginNs(99_000_000).conclude();
    }

    @Test
    void shouldNotReadAFileThatIsNotThere()
    {
        assertThrows(NoSuchFileException.class, () -> NodeContext.load(directory.resolve("none")));
    }

    @Test
    void shouldForgetAMalformedPropertyWhenTheProgramSetsIt()
    {
        System.setProperty("ukehi.session.limit", "many");
        file.put("ukehi.durability", "mostly");
        assertEquals(2, problems(good()).size());
        good().sessionLimit(3).durability(Durability.ASYNC).conclude();
    }

    @Test
    void shouldBelongToOneNode()
    {
        final NodeContext context = good().conclude();
        assertThrows(IllegalStateException.class, context::conclude);
    }

    @Test
    void shouldBeConcludedAgainWhenItWasWrongAndIsMended()
    {
        final NodeContext context = good().sessionLimit(0);
        problems(context);
        context.sessionLimit(1).conclude();
    }

    /** Names of settings as the constants have them, by setter. */
    static Map<String, String> propertiesBySetter() throws IllegalAccessException
    {
        final Map<String, String> names = new TreeMap<>();
        for (final Field field : NodeContext.class.getFields())
        {
            if (field.getName().endsWith("_PROP_NAME"))
            {
                names.put(setterOf(field.getName()), (String)field.get(null));
            }
        }
        return names;
    }

    private static String setterOf(final String constant)
    {
        final StringBuilder name = new StringBuilder();
        for (final String word : constant.replace("_PROP_NAME", "").toLowerCase(Locale.ROOT).split("_"))
        {
            name.append(name.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return switch (name.toString())
        {
            case "dataDir" -> "dataDirectoryName";
            case "archiveDir" -> "archiveDirectoryName";
            case "aeronDir" -> "aeronDirectoryName";
            case "securityDir" -> "securityDirectoryName";
            case "idleStrategy" -> "idleStrategyName";
            case "electionTimeoutMin", "electionTimeoutMax", "heartbeatInterval", "sessionTimeout", "readLeaseMargin",
                "bootstrapTimeout", "demotionTimeout", "repairTimeout", "slowDiskThreshold", "slowDiskTimeout",
                "snapshotInterval", "forcePause", "witnessTimeout", "keysRetention", "checkInterval",
                "archiveRetention" -> name + "Ns";
            default -> name.toString();
        };
    }

    @Test
    void shouldHaveASetterAGetterAndAPropertyForEverySetting() throws Exception
    {
        final Set<String> setters = new TreeSet<>();
        for (final Method method : NodeContext.class.getMethods())
        {
            if (Modifier.isPublic(method.getModifiers()) && 1 == method.getParameterCount() &&
                NodeContext.class == method.getReturnType() && !Modifier.isStatic(method.getModifiers()) &&
                !Set.of("idle", "listener").contains(method.getName()) &&
                !Set.of(Duration.class, Path.class).contains(method.getParameterTypes()[0]))
            {
                setters.add(method.getName());
                NodeContext.class.getMethod(method.getName());
            }
        }
        // What only a program can give: its own objects, and its own thread.
        setters.removeAll(List.of("stateMachine", "commandListener", "errorHandler", "logger", "useAgentInvoker"));
        final Map<String, String> properties = propertiesBySetter();
        assertEquals(setters, properties.keySet());
        for (final Map.Entry<String, String> entry : properties.entrySet())
        {
            final Method setter = Arrays.stream(NodeContext.class.getMethods())
                .filter(method -> method.getName().equals(entry.getKey()) && 1 == method.getParameterCount())
                .findFirst().orElseThrow();
            final Object value = sample(setter.getParameterTypes()[0]);
            final NodeContext context = context();
            setter.invoke(context, value);
            assertEquals(value, NodeContext.class.getMethod(entry.getKey()).invoke(context), entry.getKey());
        }
    }

    @Test
    void shouldTakeDurationsAndPaths()
    {
        final NodeContext context = context().electionTimeout(Duration.ofNanos(1), Duration.ofNanos(2))
            .heartbeatInterval(Duration.ofNanos(3)).sessionTimeout(Duration.ofNanos(4))
            .snapshotInterval(ChronoUnit.FOREVER.getDuration()).dataDirectory(Path.of("a"))
            .idle(NodeContext.Idle.YIELD);
        assertEquals(List.of(1L, 2L, 3L, 4L, Long.MAX_VALUE, "a", NodeContext.Idle.YIELD), List.of(
            context.electionTimeoutMinNs(), context.electionTimeoutMaxNs(), context.heartbeatIntervalNs(),
            context.sessionTimeoutNs(), context.snapshotIntervalNs(), context.dataDirectoryName(),
            context.idleStrategyName()));
    }

    private static Object sample(final Class<?> type)
    {
        if (type.isEnum())
        {
            return type.getEnumConstants()[0];
        }
        return switch (type.getSimpleName())
        {
            case "int" -> 12345;
            case "long" -> 12345L;
            case "boolean" -> false;
            default -> "12345";
        };
    }

    @Test
    void shouldReadEverySettingFromItsPropertyAndForgiveItOnceTheProgramHasSetIt() throws Exception
    {
        for (final Map.Entry<String, String> entry : propertiesBySetter().entrySet())
        {
            final String property = entry.getValue();
            final Class<?> type = NodeContext.class.getMethod(entry.getKey()).getReturnType();
            if (String.class == type)
            {
                environment.put(Settings.environmentName(property), " text ");
                assertEquals("text", NodeContext.class.getMethod(entry.getKey()).invoke(context()));
                environment.clear();
                continue;
            }
            environment.put(Settings.environmentName(property), "?");
            final List<String> told = new ArrayList<>(problems(context()));
            told.removeIf(problem -> !problem.startsWith(property + " = '?'"));
            assertEquals(1, told.size(), property);
            final NodeContext context = context();
            final Class<?> parameter = Arrays.stream(NodeContext.class.getMethods())
                .filter(method -> method.getName().equals(entry.getKey()) && 1 == method.getParameterCount())
                .findFirst().orElseThrow().getParameterTypes()[0];
            NodeContext.class.getMethod(entry.getKey(), parameter).invoke(context, sample(parameter));
            assertFalse(problems(context).toString().contains("'?'"), property);
            environment.clear();
        }
    }

    /** As the manual says: longer commands need longer streams. */
    @Test
    void shouldNeedMoreSharedMemoryForLongerCommands()
    {
        final NodeContext context =
            good().memberId(1).members("1=localhost:9001:9101,2=localhost:9002:9102").conclude();
        assertEquals(108 + 50, Math.round(context.sharedMemoryLength() / (double)(1 << 20)), 1);
        assertTrue(context.maxCommandLength(4 << 20).sharedMemoryLength() > 200 << 20);
    }
}
