package io.ukehi.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.ukehi.Await;
import io.ukehi.client.AsyncClient;
import io.ukehi.micrometer.UkehiMetrics;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class UkehiAutoConfigurationTest
{
    private final ApplicationContextRunner bare = new ApplicationContextRunner().withConfiguration(
        AutoConfigurations.of(UkehiAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class));
    @TempDir
    private Path directory;

    /** Its state machine throws at a command of two bytes. */
    private ApplicationContextRunner member(final int count)
    {
        final StateMachine machine = (header, buffer, offset, length, reply) -> Objects.checkIndex(length, 2);
        return bare.withBean(StateMachine.class, () -> machine)
            .withPropertyValues("ukehi.member-id=1", "ukehi.members=" + NodeContext.membersOnFreePorts(count),
                "ukehi.data-dir=" + directory, "ukehi.segment-length=2MB");
    }

    @Test
    void shouldDoNothingWithoutAStateMachine()
    {
        bare.run(context -> assertEquals(Map.of(), context.getBeansOfType(UkehiNode.class)));
    }

    @Test
    void shouldUnderstandTheOffThatYamlHasMadeFalse()
    {
        final MapPropertySource yaml = new MapPropertySource("yaml", Map.of("ukehi.http.endpoint", false));
        member(1).withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(yaml))
            .run(context -> assertEquals("off", context.getBean(UkehiNode.class).context().httpEndpoint()));
    }

    @Test
    void shouldRunANodeAndFailLivenessWhenItFails()
    {
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        member(1).withBean(NodeContextCustomizer.class, () -> context -> context.errorHandler(errors::add))
            .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
            .run(context ->
            {
                final UkehiNode node = context.getBean(UkehiNode.class);
                final HealthIndicator health = context.getBean("ukehiHealthIndicator", HealthIndicator.class);
                final ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
                AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
                assertSame(node.client(), context.getBean(AsyncClient.class));
                assertNotNull(context.getBean(UkehiMetrics.class));
                Await.await(() -> Status.UP.equals(health.health().getStatus()));

                node.submit(new byte[2]);
                Await.await(() -> LivenessState.BROKEN == availability.getLivenessState());
                assertEquals(Status.DOWN, health.health().getStatus());
                assertTrue(errors.contains(node.failure()));

                // As when the node has failed before the program has started.
                AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
                context.publishEvent(new ApplicationReadyEvent(new SpringApplication(), new String[0], context, null));
                assertEquals(LivenessState.BROKEN, availability.getLivenessState());
            });
    }

    @Test
    void shouldFailLivenessOnlyWhileTheNodeHangs()
    {
        bare.run(context ->
        {
            final ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
            final AtomicBoolean isHanging = new AtomicBoolean(true);
            AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
            final HangReporter reporter = new HangReporter(isHanging::get, context, Duration.ofMillis(1));
            Await.await(() -> LivenessState.BROKEN == availability.getLivenessState());
            isHanging.set(false);
            Await.await(() -> LivenessState.CORRECT == availability.getLivenessState());
            reporter.destroy();
        });
    }

    @Test
    void shouldTouchNeitherTheClusterNorItsDataInATrainingRun()
    {
        // Spring reads the property once, and would halt this JVM if it had not done so yet.
        bare.run(context -> assertNull(context.getStartupFailure()));
        member(3).withSystemProperties("spring.context.exit=onRefresh")
            .withPropertyValues("ukehi.member-id=${POD}", "ukehi.security.dir=" + directory.resolve("not-mounted"))
            .withBean(NodeContextCustomizer.class, () -> context -> context.dataDirectoryName(directory.toString()))
            .run(context ->
            {
                final UkehiNode node = context.getBean(UkehiNode.class);
                assertTrue(node.isStopped() && null == node.failure());
                assertFalse(Files.exists(Path.of(node.context().dataDirectoryName())));
                assertArrayEquals(new String[0], directory.toFile().list());
            });
    }

    @Test
    void shouldBeOutOfServiceWithoutAMajorityWithTheHealthOfBoot4AndWithoutMicrometer()
    {
        final UkehiNode[] node = {null};
        member(3).withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterRegistry.class)).run(context ->
        {
            node[0] = context.getBean(UkehiNode.class);
            assertFalse(context.containsBean("ukehiMetrics"));
            assertEquals("OUT_OF_SERVICE", context
                .getBean(org.springframework.boot.health.contributor.HealthIndicator.class).health().getStatus()
                .getCode());
        });
        assertTrue(node[0].isStopped());
    }

    @ParameterizedTest
    @CsvSource({"ukehi.witnes-required, ukehi.witness.required", "ukehi.client.mesage-timeout, client.message.timeout"})
    void shouldRefuseAnUnknownKey(final String key, final String nearest)
    {
        member(1).withPropertyValues(key + "=1").run(context ->
        {
            final String message = new WrongSettingsAnalyzer().analyze(context.getStartupFailure()).getDescription();
            assertTrue(message.contains(key + ": there is no such setting") && message.contains(nearest), message);
        });
    }

    @Test
    void shouldLeaveOtherFailuresOfTheStartTheirStackTraces()
    {
        assertNull(new WrongSettingsAnalyzer().analyze(new IllegalStateException("of the program")));
    }

    @Test
    void shouldSwitchSecurityOffWhenYamlHasReadOffAsFalse()
    {
        final StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addLast(new MapPropertySource("file", Map.of("ukehi.security.dir", false)));
        ConfigurationPropertySources.attach(environment);
        assertEquals("off", EnvironmentSettings.of(environment).get("ukehi.security.dir"));
    }

    @Test
    void shouldNotSwitchSecurityOffForTheFalseOfATemplate()
    {
        final StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace("systemEnvironment",
            new SystemEnvironmentPropertySource("systemEnvironment", Map.of("UKEHI_SECURITY_DIR", "false")));
        environment.getPropertySources().addLast(new MapPropertySource("file", Map.of("ukehi.security.dir", false)));
        ConfigurationPropertySources.attach(environment);
        assertEquals("false", EnvironmentSettings.of(environment).get("ukehi.security.dir"));
    }

    @Test
    void shouldReadRelaxedNamesListsAndPlaceholdersFromTheFirstSource()
    {
        final StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace("systemEnvironment", new SystemEnvironmentPropertySource(
            "systemEnvironment", Map.of("UKEHI_MEMBER_ID", "2", "UKEHI_PORT", "tcp://a:1")));
        environment.getPropertySources().addLast(new MapPropertySource("file", Map.of(
            "ukehi.member-id", 1, "ukehi.members[0]", "1=a:1:2", "ukehi.members[1]", "2=${host}:1:2", "host", "b",
            "ukehi.electionTimeout.min", "500ms", "ukehi.read-lease", true, "ukehi.read-lease-margin", "1ms")));
        ConfigurationPropertySources.attach(environment);
        assertEquals(
            Map.of("ukehi.member.id", "2", "ukehi.members", "1=a:1:2,2=b:1:2", "ukehi.election.timeout.min", "500ms",
                "ukehi.read.lease", "true", "ukehi.read.lease.margin", "1ms"),
            EnvironmentSettings.of(environment));
    }
}
