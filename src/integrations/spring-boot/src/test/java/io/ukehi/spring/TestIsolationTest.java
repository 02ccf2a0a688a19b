package io.ukehi.spring;

import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
@Timeout(60)
class TestIsolationTest
{
    @TempDir
    private static Path directory;
    private final List<TestContext> contexts = new ArrayList<>();

    static class Names extends TypedMachine<String, String, Boolean>
    {
        private final Table<String, Boolean> names = table(1, String.class, Boolean.class);

        @Override
        protected Boolean apply(final String name, final Context context)
        {
            return names.put(name, true);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(UkehiAutoConfiguration.class)
    static class Service
    {
        /** Behind a proxy, as a tracing aspect leaves it. */
        @Bean
        Names names()
        {
            final ProxyFactory proxies = new ProxyFactory(new Names());
            proxies.setProxyTargetClass(true);
            return (Names)proxies.getProxy();
        }
    }

    /** Stands for the service's application.yml. */
    static class Settings implements ApplicationContextInitializer<ConfigurableApplicationContext>
    {
        private static final String MEMBERS = NodeContext.membersOnFreePorts(3);

        @Override
        public void initialize(final ConfigurableApplicationContext context)
        {
            context.getEnvironment().getPropertySources().addLast(new MapPropertySource("file", Map.of(
                "ukehi.member-id", "${id}", "ukehi.members", MEMBERS, "ukehi.segment-length", "2m",
                "ukehi.data-dir", directory.resolve("data-${id}").toString())));
        }
    }

    @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @ContextConfiguration(classes = Service.class, initializers = Settings.class)
    static class Plain
    {
    }

    @TestPropertySource(properties = "id=2")
    static class WithId extends Plain
    {
    }

    @TestPropertySource(properties = {"id=3", "spring.test.ukehi.isolated=false"})
    static class SwitchedOff extends Plain
    {
    }

    static class WithOwnData extends WithId
    {
        @DynamicPropertySource
        static void set(final DynamicPropertyRegistry settings)
        {
            settings.add("ukehi.dataDir", () -> directory.resolve("own").toString());
        }
    }

    private ApplicationContext open(final Class<?> test)
    {
        contexts.add(new TestContextManager(test).getTestContext());
        return contexts.getLast().getApplicationContext();
    }

    @AfterEach
    void closeAll()
    {
        contexts.forEach(context -> context.markApplicationContextDirty(null));
    }

    private static Path dataOf(final ApplicationContext context)
    {
        return Path.of(context.getBean(UkehiNode.class).context().dataDirectoryName());
    }

    @SuppressWarnings("unchecked")
    private boolean isNameNew(final Class<?> test)
    {
        final TypedClient<String, String, Boolean> client = open(test).getBean(TypedClient.class);
        return client.submit("alice").join().value();
    }

    @Test
    void shouldGiveEachContextAndEachRunANewCluster()
    {
        assertTrue(isNameNew(Plain.class));
        assertTrue(isNameNew(WithId.class));
        assertFalse(isNameNew(Plain.class));
        final Path data = dataOf(open(Plain.class));
        closeAll();
        assertFalse(Files.exists(data));
        assertTrue(isNameNew(Plain.class));
    }

    @Test
    void shouldIgnoreTheSystemPropertiesOfARealMember()
    {
        final Map<String, String> properties = Map.of(
            "ukehi.aeron.dir", directory.resolve("driver").toString(),
            "ukehi.archive.dir", directory.resolve("archive").toString(),
            "ukehi.security.dir", directory.resolve("not-mounted").toString(),
            "ukehi.http.token", "@" + directory.resolve("missing"));
        properties.forEach(System::setProperty);
        try
        {
            assertTrue(isNameNew(Plain.class));
            assertTrue(isNameNew(WithId.class));
            closeAll();
            assertFalse(Files.exists(directory.resolve("archive")));
        }
        finally
        {
            properties.keySet().forEach(System::clearProperty);
        }
    }

    @Test
    void shouldKeepTheDataThatATestAsksFor()
    {
        assertEquals(directory.resolve("own"), dataOf(open(WithOwnData.class)));
        assertEquals(directory.resolve("data-3"), dataOf(open(SwitchedOff.class)));
    }

    @Test
    void shouldNeverMoveTheDataOfAServiceThatNoTestFrameworkHasStarted()
    {
        try (ConfigurableApplicationContext service = new SpringApplicationBuilder(Service.class)
            .web(WebApplicationType.NONE).initializers(new Settings()).profiles("test")
            .run("--id=1", "--spring.test.ukehi.isolated=true"))
        {
            assertEquals(directory.resolve("data-1"), dataOf(service));
        }
    }
}
