package io.ukehi;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.ukehi.ClassCycles.fileOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.aeron.Aeron;
import io.ukehi.internal.client.link.Member;
import io.ukehi.internal.events.ErrorPrinter;
import io.ukehi.internal.events.EventLine;
import io.ukehi.internal.legacy.LogRules;
import io.ukehi.internal.report.EventHistory;
import io.ukehi.internal.settings.SettingsFile;
import io.ukehi.kv.KvClient;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The packages of the engine: which may use which, and which may use threads, files and sockets. A package that is not
 * in the table is an error, so that each new one is added here first.
 */
class ArchitectureTest
{
    private static final String BASE = "io.ukehi";

    /** Every package may use these. They use nothing but the JDK, Agrona, Commons IO and each other. */
    private static final List<String> BASICS = List.of(
        "internal.assertion", "internal.bounded", "internal.checksum", "internal.os", "internal.settings",
        "internal.observe", "internal.protocol");
    private static final List<String> PARTS = List.of(
        "fencing", "log", "raft", "statemachine", "node", "client", "partition", "kv", "cli", "check", "codecs",
        "tap", "push", "once", "testkit", "bridge", "records", "internal.records", "table", "internal.table",
        "internal.aeron", "internal.storage", "internal.segment", "internal.log", "internal.backup", "internal.timing",
        "internal.snapshot", "internal.raft", "internal.consensus", "internal.statemachine", "internal.transport",
        "internal.replica", "internal.http", "internal.cli", "internal.client", "internal.security", "internal.service",
        "internal.tcp", "internal.connection", "internal.events", "internal.thread", "internal.shm", "internal.mirror",
        "internal.inspect", "internal.checks", "internal.archive", "replay", "metrics", "typed", "internal.report",
        "internal.bridge", "internal.relay", "internal.legacy", "internal.replay", "internal.node");

    /** Without threads, locks and randomness of their own. */
    private static final List<String> RULES_AND_STATE = List.of(
        "fencing", "kv", "table", "internal.table", "internal.storage", "internal.segment", "internal.log",
        "internal.snapshot", "internal.raft", "internal.consensus", "internal.statemachine", "internal.transport",
        "internal.replica", "internal.service", "internal.connection", "internal.bounded", "internal.checks",
        "internal.archive", "internal.archive.link", "internal.legacy", "internal.replay");

    /** Where threads are made, wait, are looked at or hand over work. */
    private static final String[] THREADED = {
        packageOf("node"), packageOf("client"), packageOf("tap"), packageOf("internal.cli"),
        packageOf("internal.client"), packageOf("internal.http"), packageOf("internal.aeron"),
        packageOf("internal.security"), packageOf("bridge"), packageOf("internal.tcp"), packageOf("internal.thread"),
        packageOf("internal.relay"), packageOf("internal.node")};
    private static final JavaClasses ENGINE = new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        // The fixtures of the modules' tests.
        .withImportOption(location -> !location.contains("-tests.jar"))
        .withImportOption(location -> !location.contains("/simulator/target/") &&
            !location.contains("/ukehi-simulator-"))
        .importPackages(BASE);

    @ParameterizedTest(name = "{0} may use only [{1}] and [{2}]")
    @CsvSource({
        "fencing,               '', ''",
        "log,                   '', ''",
        "raft,                  '', ''",
        "statemachine,          'raft', 'agrona'",
        "push,                  '', 'agrona'",
        "once,                  '', 'agrona'",
        "internal.timing,       '', 'agrona'",
        "internal.storage,      'log', 'agrona'",
        "internal.segment,      'log internal.storage', 'agrona'",
        "internal.legacy,       'log internal.storage internal.segment', 'agrona'",
        "internal.log,          'log internal.storage internal.segment internal.legacy internal.raft " +
            "internal.timing', 'agrona'",
        "internal.snapshot,     'log internal.storage', 'agrona'",
        "internal.inspect,      'log internal.storage internal.segment internal.legacy internal.log " +
            "internal.raft', 'agrona'",
        "internal.backup,       'internal.snapshot internal.raft', 'agrona'",
        "internal.archive.link, 'internal.storage internal.segment internal.log internal.snapshot', ''",
        "internal.archive,      'log internal.storage internal.segment internal.log internal.snapshot " +
            "internal.backup internal.raft internal.inspect fencing', 'agrona'",
        "internal.raft,         'raft internal.legacy', 'agrona'",
        "internal.consensus,    'fencing raft internal.raft internal.legacy', 'agrona'",
        "internal.mirror,       'statemachine', 'agrona'",
        "internal.statemachine, 'once raft statemachine internal.raft internal.legacy internal.timing codecs.entry " +
            "internal.mirror', 'agrona'",
        "internal.checks,       'raft statemachine internal.raft internal.legacy internal.consensus " +
            "internal.statemachine', 'agrona'",
        "internal.replica,      'fencing log raft statemachine internal.storage internal.log internal.snapshot " +
            "internal.raft internal.consensus internal.statemachine internal.checks internal.timing codecs.client " +
            "codecs.entry internal.archive.link internal.legacy internal.mirror', 'agrona'",
        "internal.replay,       'statemachine internal.archive internal.snapshot internal.raft " +
            "internal.statemachine internal.checks internal.replica', 'agrona'",
        "replay,                'log push statemachine internal', 'agrona'",
        "testkit,               'fencing log once raft statemachine internal codecs', 'agrona'",
        "internal.events,       '', 'agrona'",
        "internal.report,       'internal.events', 'agrona'",
        "internal.bridge,       '', ''",
        "internal.thread,       '', 'agrona'",
        "internal.shm,          'internal.thread', 'agrona'",
        "internal.tcp,          '', 'agrona'",
        "internal.security,     'statemachine internal.tcp internal.thread', 'agrona tls'",
        "internal.connection,   'codecs.client', 'agrona'",
        "internal.aeron,        'statemachine internal.security internal.connection internal.tcp internal.events " +
            "internal.report internal.thread internal.shm', 'agrona aeron'",
        "internal.client,       'once push codecs.client codecs.entry internal.aeron internal.connection " +
            "internal.events internal.shm internal.thread', 'agrona aeron'",
        "client,                'once push raft codecs.client internal.client internal.aeron', 'agrona aeron'",
        "tap,                   'client codecs.client internal.client push statemachine internal.mirror', " +
            "'agrona aeron'",
        "partition,             'client', 'agrona'",
        "internal.transport,    'statemachine internal.aeron internal.connection internal.raft internal.segment " +
            "internal.statemachine internal.shm internal.thread internal.timing codecs', 'agrona aeron'",
        "internal.service,      'raft statemachine internal.connection internal.raft internal.consensus " +
            "internal.statemachine internal.checks internal.replica internal.transport internal.timing " +
            "codecs.client', 'agrona'",
        "internal.http,         'metrics codecs.client internal.tcp internal.timing internal.thread', " +
            "'agrona httpserver'",
        "metrics,               '', ''",
        "node,                  'fencing log metrics push raft statemachine client internal codecs', 'agrona aeron'",
        "internal.node,         'fencing log metrics node push raft statemachine client internal codecs', " +
            "'agrona aeron'",
        "internal.table,        'statemachine', 'agrona'",
        "table,                 'statemachine internal.table', 'agrona'",
        "kv,                    'statemachine client once push raft codecs.client internal.table " +
            "internal.client.link', 'agrona'",
        "bridge,                'client push raft statemachine codecs.client internal', 'agrona aeron'",
        "check,                 '', 'agrona'",
        "internal.records,      '', 'agrona'",
        "records,               'internal.records', 'agrona'",
        "typed,                 'client once push raft records statemachine table testkit internal.records " +
            "internal.table internal.client.link', 'agrona'",
        "internal.cli.common,   'client kv partition internal.client internal.http internal.events internal.report', " +
            "'agrona picocli'",
        "internal.cli.kv,       'client codecs.client kv once push raft statemachine tap internal.cli.common " +
            "internal.security internal.http internal.events', 'agrona picocli json'",
        "internal.cli.offline,  'fencing kv log replay statemachine internal', 'agrona picocli json'",
        "internal.cli.load,     'client codecs.client kv raft statemachine tap internal', 'agrona histogram json " +
            "management picocli'",
        "internal.cli.trial,    'check client codecs.client kv log raft statemachine tap internal', 'agrona histogram'",
        "internal.relay,        'client once push raft codecs.client codecs.relay internal.aeron internal.client " +
            "internal.events internal.report internal.shm internal.thread', 'agrona aeron'",
        "cli,                   'internal.cli', ''",
        "codecs,                '', 'agrona'",
    })
    void shouldUseOnlyThePackagesBelow(final String part, final String parts, final String libraries)
    {
        final List<String> packages = new ArrayList<>(List.of("java..", packageOf(part)));
        Stream.concat(BASICS.stream(), Stream.of(parts.split(" "))).filter(name -> !name.isEmpty())
            .map(ArchitectureTest::packageOf).forEach(packages::add);
        if (libraries.contains("agrona"))
        {
            packages.add("org.agrona..");
        }
        if (libraries.contains("aeron"))
        {
            packages.add("io.aeron..");
        }
        if (libraries.contains("httpserver"))
        {
            packages.add("com.sun.net.httpserver..");
        }
        if (libraries.contains("tls"))
        {
            packages.addAll(List.of("javax.crypto..", "javax.net..", "javax.security.auth..", "org.bouncycastle.."));
        }
        if (libraries.contains("histogram"))
        {
            packages.add("org.HdrHistogram..");
        }
        if (libraries.contains("management"))
        {
            packages.add("com.sun.management..");
        }
        if (libraries.contains("json"))
        {
            packages.add("org.json..");
        }
        if (libraries.contains("picocli"))
        {
            packages.add("picocli..");
        }
        classes().that().resideInAPackage(packageOf(part))
            .should().onlyDependOnClassesThat().resideInAnyPackage(packages.toArray(String[]::new))
            .check(ENGINE);
    }

    /** A part may also use the package that contains all parts, and changes another part only through its methods. */
    @ParameterizedTest(name = "{0} may use only [{1}]")
    @CsvSource({
        "link,    ''",
        "leader,  link",
        "session, link leader",
        "reads,   link leader",
        "cycle,   link leader session reads",
        "calls,   link leader session reads cycle", })
    void shouldLetAPartOfTheClientUseOnlyThoseBelow(final String part, final String below)
    {
        final String own = BASE + ".internal.client." + part;
        final DescribedPredicate<JavaClass> others =
            resideInAPackage(BASE + ".internal.client.*").and(not(resideInAPackage(own)));
        final String[] allowed = Stream.of(below.split(" ")).map(name -> BASE + ".internal.client." + name)
            .toArray(String[]::new);
        noClasses().that().resideInAPackage(own)
            .should().dependOnClassesThat(others.and(not(resideInAnyPackage(allowed))))
            .orShould().accessFieldWhere(describe("a field of another part is used, other than what a Member has said",
                access -> others.test(access.getTargetOwner()) &&
                !access.getTargetOwner().isEquivalentTo(Member.class) &&
                !access.getTarget().resolveMember().orElseThrow().getModifiers().contains(JavaModifier.STATIC)))
            .check(ENGINE);
    }

    /** A part may also use the package that contains all parts, and the types of the API. */
    @ParameterizedTest(name = "{0} may use only [{1}]")
    @CsvSource({
        "monitoring, ''",
        "resources,  monitoring",
        "admin,      monitoring resources",
        "embedding,  admin",
        "cycle,      monitoring resources admin embedding",
        "assembly,   monitoring resources admin embedding cycle", })
    void shouldLetAPartOfTheNodeUseOnlyThoseBelow(final String part, final String below)
    {
        final String parts = BASE + ".internal.node.";
        final String[] allowed =
            Stream.of((part + " " + below).split(" ")).map(name -> parts + name).toArray(String[]::new);
        noClasses().that().resideInAPackage(parts + part)
            .should().dependOnClassesThat(resideInAPackage(parts + "*").and(not(resideInAnyPackage(allowed))))
            .check(ENGINE);
    }

    /**
     * Users know the names in {@code io.ukehi.node}, so that package lies both above and below the parts: it has the
     * entry points, and the settings, results and errors.
     */
    @Test
    void shouldEnterTheNodesPartsOnlyFromTheseClasses()
    {
        final DescribedPredicate<JavaClass> parts = resideInAPackage(packageOf("internal.node"));
        noClasses().that(not(parts))
            .and().haveNameNotMatching("io\\.ukehi\\.node\\.(UkehiNode|UkehiGroups|NodeContext|NodeCounters|" +
                "SettingsCheck|PackageAccess|RefusedCommandException)")
            .should().dependOnClassesThat(parts)
            .check(ENGINE);
        // The warm-up runs whole nodes.
        noClasses().that(parts).and().haveNameNotMatching(".*\\.(PrivateCluster|NodeAccess)")
            .should().dependOnClassesThat().haveNameMatching("io\\.ukehi\\.node\\.Ukehi(Node|Groups)")
            .check(ENGINE);
    }

    private static String packageOf(final String part)
    {
        return BASE + "." + part + "..";
    }

    @Test
    void shouldKnowEveryPackage()
    {
        final Stream<String> known = Stream.concat(BASICS.stream(), PARTS.stream()).map(ArchitectureTest::packageOf);
        classes().should().resideInAnyPackage(known.toArray(String[]::new)).check(ENGINE);
        assertTrue(ENGINE.size() > 100, "the classes were found");
    }

    @Test
    void shouldDescribeEveryPackage()
    {
        final Stream<Path> packages = Repository.sources("main").stream().map(Path::getParent).distinct();
        assertEquals(List.of(),
            packages.filter(directory -> !Files.exists(directory.resolve("package-info.java"))).toList());
    }

    @Test
    void shouldUseFewLibrariesWhenAClassIsForAllPackages()
    {
        final String[] basics = BASICS.stream().map(ArchitectureTest::packageOf).toArray(String[]::new);
        classes().that().resideInAnyPackage(basics)
            .should().onlyDependOnClassesThat(
                resideInAnyPackage(basics).or(resideInAnyPackage("java..", "org.agrona..", "org.apache.commons.io..")))
            .check(ENGINE);
        noClasses().that().doNotHaveFullyQualifiedName("io.ukehi.internal.os.TextFile")
            .should().dependOnClassesThat().resideInAPackage("org.apache.commons..")
            .check(ENGINE);
    }

    /** Programs that embed a node or a client do not get that library. */
    @Test
    void shouldNeedBouncyCastleOnlyWhenTheCommandLineIssuesCertificates()
    {
        final String authority = "io.ukehi.internal.security.Authority";
        noClasses().that().doNotHaveFullyQualifiedName(authority)
            .should().dependOnClassesThat().resideInAPackage("org.bouncycastle..")
            .check(ENGINE);
        noClasses().that().doNotHaveFullyQualifiedName(authority)
            .and().resideOutsideOfPackage(packageOf("internal.cli"))
            .should().dependOnClassesThat().haveFullyQualifiedName(authority)
            .check(ENGINE);
    }

    @Test
    void shouldNeedAeronClusterOnlyForTheBridge()
    {
        noClasses().that().resideOutsideOfPackages(packageOf("bridge"), packageOf("internal.cli.bridge"))
            .and().haveNameNotMatching(".*\\.BridgeCommand\\$GatewaySettings")
            .should().dependOnClassesThat().resideInAnyPackage("io.aeron.cluster..", "io.aeron.archive..")
            .check(ENGINE);
    }

    /** These packages are the first to read when Aeron has a new version. */
    @Test
    void shouldUseTheInternalsOfAeronsDriverInFewPackages()
    {
        noClasses().that().resideInAPackage(packageOf("internal.aeron"))
            .and().resideOutsideOfPackage(packageOf("internal.aeron.version"))
            .should().dependOnClassesThat().areAssignableTo(AccessibleObject.class)
            .check(ENGINE);
        noClasses().that()
            .resideOutsideOfPackages(packageOf("internal.aeron.socket"), packageOf("internal.aeron.encryption"))
            .should().dependOnClassesThat().resideInAPackage("io.aeron.driver.media")
            .check(ENGINE);
    }

    /** Each class that applies entries may ask for their rules. */
    @Test
    void shouldLetOnlyTheseClassesKnowTheOlderFormats()
    {
        final Set<String> users = new TreeSet<>();
        ENGINE.that(resideInAPackage(packageOf("internal.legacy")).and(not(equivalentTo(LogRules.class))))
            .forEach(type -> type.getDirectDependenciesToSelf().stream().map(Dependency::getOriginClass)
            .filter(user -> !user.getPackageName().equals(type.getPackageName()))
            .forEach(user -> users.add(fileOf(user))));
        assertEquals(new TreeSet<>(List.of(
            "ConfigurationFormat", "DamageExtent", "FoundLog", "FoundSegments", "HardStateFile", "IdentityFile",
            "LogCopy", "LogScrub", "LogSegment", "SealedReader", "WalReader")), users);
    }

    /** {@link #shouldEnterTheNodesPartsOnlyFromTheseClasses} limits the one exception. */
    @Test
    void shouldHaveNoCyclesBetweenPackages()
    {
        slices().matching(BASE + ".(**)").should().beFreeOfCycles()
            .ignoreDependency(resideInAPackage(packageOf("internal.node")), resideInAPackage(packageOf("node")))
            .check(ENGINE);
    }

    /**
     * Users know the names in {@code io.ukehi.sim}, so that package has both the top and the bottom layer: the entry
     * points, and types such as {@code Violation}.
     */
    @Test
    void shouldHaveNoCyclesBetweenThePackagesOfTheSimulator()
    {
        final String sim = BASE + ".sim";
        final JavaClasses simulator = new ClassFileImporter().importPackages(sim);
        final DescribedPredicate<JavaClass> shared = describe("are for all packages",
            type -> fileOf(type).matches("Violation|SimApplication|FaultKind|SimRandom|SimDisk.*"));
        layeredArchitecture().consideringOnlyDependenciesInLayers().ensureAllClassesAreContainedInArchitecture()
            .layer("entry points").definedBy(resideInAPackage(sim).and(not(shared)))
            .layer("world").definedBy(sim + ".world")
            .layer("scenarios").definedBy(sim + ".scenario..")
            .layer("stepped").definedBy(sim + ".stepped")
            .layer("environment").definedBy(sim + ".environment")
            .layer("shared").definedBy(resideInAPackage(sim).and(shared))
            .whereLayer("world").mayOnlyAccessLayers("stepped", "environment", "shared")
            .whereLayer("scenarios").mayOnlyAccessLayers("stepped", "environment", "shared")
            .whereLayer("stepped").mayOnlyAccessLayers("environment", "shared")
            .whereLayer("environment").mayOnlyAccessLayers("shared")
            .whereLayer("shared").mayNotAccessAnyLayer()
            .check(simulator);
        slices().matching(sim + ".scenario.(**)").should().notDependOnEachOther().check(simulator);
    }

    /** Each part of the consensus algorithm is a row: its main class and the classes that only it uses. */
    @Test
    void shouldLetNoPartOfTheConsensusAlgorithmKnowAnother()
    {
        final List<List<String>> parts = Stream.of(
            "Election VoteTally",
            "Leadership Appender Replicators Replicator SnapshotSender Handover Preference Demotion " +
            "ConfigurationChange Reconfiguration ReadRounds RulesControl VoterCount",
            "Follower SnapshotReceiver",
            "Doubt OldCopyCheck Bootstrap",
            "Introductions RunIds",
            "ReadIndex",
            "Repair",
            "SnapshotDigests").map(row -> List.of(row.split(" "))).toList();
        final Set<String> connectors = Set.of("Raft", "CheckChannel", "SnapshotControl");
        final String consensus = packageOf("internal.consensus");
        for (final List<String> part : parts)
        {
            classes().that().resideInAPackage(consensus)
                .and(describe("are in " + part, c -> part.contains(fileOf(c))))
                .should().onlyHaveDependentClassesThat(describe("are of the same part, connect them, or are outside",
                    user -> part.contains(fileOf(user)) || connectors.contains(fileOf(user)) ||
                        !resideInAPackage(consensus).test(user)))
                .check(ENGINE);
        }
        assertNoCycleLargerThan(1, resideInAPackage(consensus));
    }

    /** A reader can understand a cycle only as a whole. The two classes left out only pass calls on. */
    @Test
    void shouldHaveNoCycleOfMoreThanFiveClassesInTheNode()
    {
        assertNoCycleLargerThan(5, resideInAnyPackage(packageOf("node"), packageOf("internal.node"))
            .and(describe("are no access", type -> !fileOf(type).matches("NodeAccess|PackageAccess"))));
    }

    private static void assertNoCycleLargerThan(final int classCount, final DescribedPredicate<JavaClass> part)
    {
        assertEquals(List.of(), new ClassCycles(ENGINE.that(part)).largerThan(classCount),
            "these classes all depend on each other");
    }

    @Test
    void shouldRunThreadsOnlyInNodesClientsAndTheCommandLine()
    {
        // A pool's thread allocates memory for the state machine. What the state machine does cannot depend on it.
        noClasses().that().resideOutsideOfPackages(THREADED).and().doNotBelongToAnyOf(ErrorPrinter.class)
            .and().haveNameNotMatching(".*\\.table\\.ChunksAhead.*")
            // They convert the futures of a client.
            .and().haveNameNotMatching("io\\.ukehi\\.typed\\.(TypedClient|ConvertedCall)")
            // It waits for a process.
            .and().doNotHaveFullyQualifiedName("io.ukehi.testkit.OtherJvm")
            .should().callMethodWhere(describe("a thread's method is called, other than to ask who calls",
                call -> call.getTargetOwner().isEquivalentTo(Thread.class) &&
                    !Set.of("onSpinWait", "currentThread", "holdsLock").contains(call.getName())))
            .orShould().dependOnClassesThat().resideInAPackage("java.util.concurrent.locks")
            .orShould().dependOnClassesThat().haveNameMatching("java\\.util\\.concurrent\\.(Execut|Fork|Comple).*")
            .orShould().dependOnClassesThat().haveNameMatching("java\\.util\\.Timer.*")
            .orShould().dependOnClassesThat().haveNameMatching("org\\.agrona\\.concurrent\\..*(Runner|IdleStrategy)")
            .check(ENGINE);
        noClasses().that().resideOutsideOfPackages(THREADED)
            // Its shutdown hook does nothing but refer to an object.
            .and().doNotHaveFullyQualifiedName("io.ukehi.internal.os.ThisProcess")
            .should().callConstructorWhere(describe("a thread is made",
                call -> call.getTargetOwner().isAssignableTo(Thread.class)))
            .check(ENGINE);
    }

    /** What programs should no longer use is deleted, with an upgrade step in the changelog. */
    @Test
    void shouldDeprecateNothing()
    {
        noClasses().should().beAnnotatedWith(Deprecated.class).check(ENGINE);
        noMembers().should().beAnnotatedWith(Deprecated.class).check(ENGINE);
    }

    @Test
    void shouldNeverEndTheProcessOfAnApplication()
    {
        noClasses().that().resideOutsideOfPackage(BASE + ".internal.cli")
            // It ends only the process that the test kit has started for it.
            .and().doNotHaveFullyQualifiedName("io.ukehi.testkit.OtherJvm")
            .should().callMethodWhere(describe("the process is ended",
                call -> call.getTargetOwner().isAssignableTo(System.class) && "exit".equals(call.getName()) ||
                    call.getTargetOwner().isEquivalentTo(Runtime.class) && call.getName().matches("exit|halt")))
            .check(ENGINE);
        // Aeron's own error handler does so when the media driver is gone.
        noClasses().should().accessField(Aeron.Configuration.class, "DEFAULT_ERROR_HANDLER").check(ENGINE);
        classes().that(describe("connect to a media driver", type -> type.getMethodCallsFromSelf().stream().anyMatch(
            call -> call.getTargetOwner().isEquivalentTo(Aeron.class) && "connect".equals(call.getName()))))
            .should().callMethod(Aeron.Context.class, "errorHandler", ErrorHandler.class)
            .check(ENGINE);
    }

    @Test
    void shouldReadClocksOnlyInNodesClientsAndTheCommandLine()
    {
        noClasses().that().resideOutsideOfPackages(
            packageOf("node"), packageOf("client"), packageOf("internal.cli"), packageOf("internal.client"),
            packageOf("internal.security"), packageOf("internal.aeron"), packageOf("internal.http"),
            packageOf("bridge"), packageOf("internal.tcp"), packageOf("testkit"), packageOf("internal.relay"),
            packageOf("internal.node"))
            .and().doNotBelongToAnyOf(EventLine.class, EventHistory.class)
            // A person's "14:01" depends on the present day.
            .and().doNotHaveFullyQualifiedName("io.ukehi.replay.Replay")
            .should().accessTargetWhere(describe("a clock is read", ArchitectureTest::isClockRead))
            .orShould().dependOnClassesThat()
            .haveNameMatching("org\\.agrona\\.concurrent\\.(System|Offset|HighRes|Cached).*Clock")
            .check(ENGINE);
    }

    private static boolean isClockRead(final JavaAccess<?> access)
    {
        final boolean isSystem = access.getTargetOwner().isEquivalentTo(System.class) &&
            Set.of("nanoTime", "currentTimeMillis").contains(access.getName());
        return isSystem || (access.getTargetOwner().getPackageName().equals("java.time") &&
            Set.of("now", "systemUTC", "systemDefaultZone").contains(access.getName()));
    }

    @Test
    void shouldTouchFilesOnlyInTheStorageAndWhereNodesStart()
    {
        // A guard is no part of a node: it lies with what it protects, and has a file of its own there.
        noClasses().that().resideOutsideOfPackages(
            packageOf("node"), packageOf("internal.cli"), packageOf("internal.security"), packageOf("internal.aeron"),
            packageOf("internal.http"), packageOf("internal.storage"), packageOf("internal.backup"),
            packageOf("internal.shm"), packageOf("internal.os"), packageOf("internal.inspect"), packageOf("bridge"),
            packageOf("internal.bridge"), packageOf("internal.node"))
            .and().haveNameNotMatching(".*\\.fencing\\.(FileFencingGuard|GuardFile).*")
            .and().doNotHaveFullyQualifiedName(SettingsFile.class.getName())
            .and().haveNameNotMatching(
                ".*\\.archive\\.(FileArchive|Archive|Timelines|Pruning|Recording|History)(\\$.*)?")
            .and().haveNameNotMatching(".*\\.replay\\.(Replay|ArchiveReader)")
            // Unit tests call it, with the file of a stored description.
            .and().doNotHaveFullyQualifiedName("io.ukehi.records.Schema")
            .and().doNotHaveFullyQualifiedName("io.ukehi.typed.TypedTester")
            .and().haveNameNotMatching(".*\\.testkit\\.(StateMachineTester|HistoryFile|OtherJvm)")
            // It takes the name of a directory as a Path, and opens nothing.
            .and().doNotHaveFullyQualifiedName("io.ukehi.client.ClientContext")
            .should().dependOnClassesThat().resideInAPackage("java.nio.file..")
            .orShould().dependOnClassesThat(belongToAnyOf(
                java.io.File.class, java.io.FileInputStream.class, java.io.FileOutputStream.class,
                java.io.FileReader.class, java.io.FileWriter.class, java.io.RandomAccessFile.class,
                java.nio.channels.FileChannel.class, org.agrona.IoUtil.class))
            .check(ENGINE);
    }

    /** It reads the sources, because the benchmarks and the integrations are not on this class path. */
    @Test
    void shouldDeleteTreesOnlyInOneClass() throws IOException
    {
        final Pattern deletes = Pattern.compile("IoUtil(\\.|::)(delete|ensureDirectoryIsRecreated)|deleteRecursively|" +
            "[dD]eleteOn(Start|Shutdown)\\(true|delete\\w+OnStart\\(true|deleteAeronDirectory|MediaDriver\\.launch|" +
            "[cC]ontext(\\(\\))?\\.deleteDirectory|\"rm\"");
        final Pattern walks = Pattern.compile("Files\\.(walk|find)|SecureDirectoryStream|listFiles\\(");
        final Pattern unlinks = Pattern.compile("(\\.|::)delete(IfExists|File)?\\b(?<!OwnDirectory..?delete)");
        final List<Path> sources = new ArrayList<>(Repository.sources("main"));
        for (final String module : List.of("benchmarks", "src/integrations/micrometer", "src/integrations/spring-boot"))
        {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(module + "/src/main/java")))
            {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        final Set<String> found = new TreeSet<>();
        for (final Path file : sources)
        {
            final String code = Files.readString(file).replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "");
            if (deletes.matcher(code).find() || walks.matcher(code).find() && unlinks.matcher(code).find())
            {
                found.add(file.getFileName().toString().replace(".java", ""));
            }
        }
        assertEquals(new TreeSet<>(Set.of(
            "OwnDirectory",
            // It gives Aeron a directory that does not exist yet.
            "DriverLaunch",
            // The starter may use only the API. Spring follows no link, and the directory is closed to other users.
            "TestIsolation",
            // The benchmarks run Aeron as its users do, below directories that OwnDirectory has closed.
            "AeronClusterSystem", "Drivers", "SharedDriver")), found);
    }

    @Test
    void shouldWriteFilesOnlyInTheLog()
    {
        noClasses().that().resideInAnyPackage(packageOf("node"), packageOf("internal.node"))
            .should().dependOnClassesThat(belongToAnyOf(
                java.io.FileOutputStream.class, java.io.FileWriter.class, java.io.RandomAccessFile.class,
                java.nio.channels.FileChannel.class))
            .orShould().callMethodWhere(describe("a file is changed",
                call -> call.getTargetOwner().isEquivalentTo(Files.class) &&
                    call.getName().matches("(write|create|delete|move|copy|newOutput|newBufferedWriter|newByte).*")))
            .check(ENGINE);
    }

    /**
     * One of the others only allocates memory, and two check each range before they read it. The last two reach
     * fields of the JDK and of a poller, whose types they check.
     */
    @Test
    void shouldLeaveUncheckedAccessesToMemory()
    {
        noClasses().that()
            .haveNameNotMatching(".*\\.(Memory|NativeBlocks|EntryFrame|Block|JdkInternals|SocketLists)(\\$.*)?")
            .should().dependOnClassesThat(belongToAnyOf(org.agrona.UnsafeApi.class))
            .check(ENGINE);
    }

    @Test
    void shouldHaveNoRandomnessOfTheirOwnWhenConsensusOrState()
    {
        final DescribedPredicate<JavaClass> unseeded = belongToAnyOf(
            java.util.Random.class, java.util.concurrent.ThreadLocalRandom.class, java.security.SecureRandom.class);
        for (final String part : RULES_AND_STATE)
        {
            noClasses().that().resideInAPackage(packageOf(part))
                .should().dependOnClassesThat(unseeded)
                .orShould().callMethod(Math.class, "random")
                .orShould().callMethod(java.util.UUID.class, "randomUUID")
                .orShould().callConstructor(java.util.SplittableRandom.class)
                .check(ENGINE);
        }
    }

    @Test
    void shouldReadNoPropertiesAndNoEnvironmentOutsideOfSettings()
    {
        noClasses().that().resideOutsideOfPackages(
            packageOf("internal.settings"), packageOf("internal.assertion"), packageOf("internal.timing"),
            packageOf("internal.shm"), packageOf("node"), packageOf("client"), packageOf("internal.cli"),
            packageOf("internal.client"), packageOf("internal.aeron"), packageOf("internal.node"))
            .and().haveNameNotMatching(".*\\.os\\.(Platform|Jvm)")
            // It lists the locked files there, for all class loaders.
            .and().doNotHaveFullyQualifiedName("io.ukehi.internal.os.LockedFile")
            .and().doNotHaveFullyQualifiedName("io.ukehi.testkit.OtherJvm")
            .should().callMethodWhere(describe("the process is asked",
                call -> call.getTargetOwner().isEquivalentTo(System.class) &&
                    call.getName().matches("getenv|getProperty|getProperties")))
            .check(ENGINE);
    }

    @ParameterizedTest
    @FieldSource("RULES_AND_STATE")
    void shouldSynchroniseNowhere(final String part) throws IOException
    {
        // No node runs a KvClient or its KvGrants: threads of an application share them.
        methods().that().areDeclaredInClassesThat().resideInAPackage(packageOf(part))
            .and().areNotDeclaredIn(KvClient.class).and().areNotDeclaredIn("io.ukehi.kv.KvGrants")
            .should().notHaveModifier(JavaModifier.SYNCHRONIZED)
            .check(ENGINE);
        // A synchronized block is in no table of a class, so it is looked for in the source.
        final List<Path> files = Repository.sources("main").stream()
            .filter(file -> file.getParent().endsWith("io/ukehi/" + part.replace('.', '/'))).toList();
        assertFalse(files.isEmpty(), part);
        for (final Path file : files)
        {
            final String code = Files.readString(file).replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "");
            assertEquals(file.endsWith("KvClient.java") || file.endsWith("KvGrants.java"),
                code.contains("synchronized"), file::toString);
        }
    }
}
