package io.ukehi.spring;

import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.micrometer.UkehiMetrics;
import io.ukehi.node.NodeContext;
import io.ukehi.node.NodeListener;
import io.ukehi.node.UkehiNode;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.TableMachine;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Launches a node for the program's {@link StateMachine} bean, with the settings below {@code ukehi} in Spring's
 * environment. It offers the beans {@link UkehiNode} and {@link AsyncClient}, and for a {@link TypedMachine} a
 * {@link TypedClient}. With Spring Boot's actuator it adds the health indicator {@code ukehi} and the metrics, and in a
 * web application it turns the clients' exceptions into HTTP responses. It does nothing if the program has a node bean
 * of its own.
 * <p>
 * Spring closes the node when it destroys the beans. That is after the web server's graceful shutdown, and after the
 * beans that use the node or its client.
 * <p>
 * <b>Beans.</b> If the program declares an {@code AsyncClient} or a {@code TypedClient}, the starter offers no
 * {@code TypedClient}. The node supplies the endpoints, cluster, media driver and security of the starter's client. The
 * node is created after its listeners, so a {@code NodeListener} that calls it injects
 * {@code ObjectProvider<UkehiNode>}. If an aspect puts a proxy around a machine with tables, the node uses the machine
 * itself, and the aspect does not run. The health indicator is {@code UP} if the member is ready,
 * {@code OUT_OF_SERVICE} with the reason if it is not, and {@code DOWN} if it has stopped or hangs. An unknown system
 * property or environment variable is only a warning, but any other unknown key stops the start.
 * <p>
 * <b>HTTP.</b> The messages of the client name hosts and settings, so the customer does not get them. For the statuses
 * from 500 on, the starter logs one of them each second at most, under {@code io.ukehi.spring}. A query that throws,
 * and a value that cannot be encoded, end with Spring's own status 500. Any bean with the name
 * {@code ukehiHttpProblems} turns the starter's responses off.
 * <p>
 * <b>Tests.</b> In a {@code @SpringBootTest}, the node is a new cluster of one member, with free ports, no HTTP
 * endpoint, no archive, and a temporary data directory that is deleted when the context closes. These values replace
 * those of files and of the environment. What a test sets in {@code properties}, in {@code args} or with
 * {@code @DynamicPropertySource} wins over them. Only Spring's test framework triggers this, so no setting or profile
 * can do it to a running service.
 * <p>
 * <b>Class data sharing.</b> Spring's training run, {@code -Dspring.context.exit=onRefresh}, gets a temporary cluster
 * of one member without security, regardless of settings and customizers. The starter refuses
 * {@code spring.context.checkpoint=onRefresh}, because a checkpoint cannot hold a member's files and sockets.
 */
@AutoConfiguration
@ConditionalOnBean(StateMachine.class)
@ConditionalOnMissingBean(UkehiNode.class)
public final class UkehiAutoConfiguration
{
    private static final Duration LIVENESS_INTERVAL = Duration.ofSeconds(3);

    @Bean
    LivenessReporter ukehiLivenessReporter(final ApplicationEventPublisher publisher)
    {
        return new LivenessReporter(publisher);
    }

    /** Never lazy, because the other members need this one even if no request comes here. */
    @Bean
    @Lazy(false)
    UkehiNode ukehiNode(
        final StateMachine machine,
        final Environment environment,
        final ObjectProvider<NodeListener> listeners,
        final ObjectProvider<NodeContextCustomizer> customizers,
        final ObjectProvider<TestIsolation> isolation,
        final TrainingRun training)
    {
        TrainingRun.refuseCheckpoint();
        final Consumer<NodeContext> completion = context ->
        {
            context.stateMachine(withoutProxy(machine));
            listeners.orderedStream().forEach(context::listener);
            customizers.orderedStream().forEach(customizer -> customizer.customize(context));
        };
        if (TrainingRun.isOn())
        {
            return training.launch(environment, completion);
        }
        final TestIsolation ofTest = isolation.getIfAvailable();
        final NodeContext context =
            null == ofTest ? NodeContext.from(EnvironmentSettings.of(environment)) : ofTest.contextOf(environment);
        completion.accept(context);
        return UkehiNode.launch(context);
    }

    @Bean
    @Lazy(false)
    TrainingRun ukehiTrainingRun()
    {
        return new TrainingRun();
    }

    @Bean
    @Lazy(false)
    HangReporter ukehiHangReporter(final UkehiNode node, final ApplicationEventPublisher publisher)
    {
        return new HangReporter(() -> !node.health().isLive(), publisher, LIVENESS_INTERVAL);
    }

    /** An aspect's proxy cannot pass on the final methods of a machine with tables, and has no tables of its own. */
    @SuppressWarnings("unchecked")
    private static <M extends StateMachine> M withoutProxy(final M bean)
    {
        final Object target = bean instanceof TableMachine ? AopProxyUtils.getSingletonTarget(bean) : null;
        return null == target ? bean : withoutProxy((M)target);
    }

    @Bean
    @ConditionalOnMissingBean
    AsyncClient ukehiClient(final UkehiNode node, final Environment environment)
    {
        final Map<String, String> settings = EnvironmentSettings.of(environment);
        // Each client takes a place at every member, so the program shares the node's own one if it can.
        return settings.keySet().stream().anyMatch(name -> name.matches("ukehi\\.client\\..*")) ?
            node.client(ClientContext.from(settings)) : node.client();
    }

    /** Only over the starter's own client, because a client that the program declares may lead to another cluster. */
    @Bean
    @ConditionalOnBean(value = TypedMachine.class, name = "ukehiClient")
    @ConditionalOnMissingBean
    <C, Q, R> TypedClient<C, Q, R> ukehiTypedClient(
        final TypedMachine<C, Q, R> machine, @Qualifier("ukehiClient") final AsyncClient client)
    {
        return new TypedClient<>(client, withoutProxy(machine).codecs());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.http.ProblemDetail")
    static class ProblemsOfWeb
    {
        @Bean
        @ConditionalOnMissingBean(name = "ukehiHttpProblems")
        HttpProblems ukehiHttpProblems()
        {
            return new HttpProblems(System.getLogger(HttpProblems.class.getPackageName()), System::nanoTime);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static class HealthOfBoot3
    {
        @Bean
        @ConditionalOnMissingBean(name = "ukehiHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator ukehiHealthIndicator(final UkehiNode node)
        {
            return () ->
            {
                final HealthReport report = HealthReport.of(node);
                return org.springframework.boot.actuate.health.Health
                    .status(report.status()).withDetails(report.details()).build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class HealthOfBoot4
    {
        @Bean
        @ConditionalOnMissingBean(name = "ukehiHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator ukehiHealthIndicator(final UkehiNode node)
        {
            return () ->
            {
                final HealthReport report = HealthReport.of(node);
                return org.springframework.boot.health.contributor.Health
                    .status(report.status()).withDetails(report.details()).build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
    static class MetricsOfMicrometer
    {
        /** Spring Boot binds it to the program's registries. */
        @Bean
        @ConditionalOnMissingBean
        UkehiMetrics ukehiMetrics(final UkehiNode node)
        {
            return new UkehiMetrics(node);
        }
    }
}
