package io.ukehi.spring;

import io.ukehi.node.DriverMode;
import io.ukehi.node.NodeContext;
import io.ukehi.node.UkehiNode;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Keeps Spring's training run for class data sharing away from the real cluster and its data. The run creates all
 * beans and halts the JVM, usually while an image is built. It gets a cluster of one member, as a test does, so that it
 * still loads the node's classes.
 */
final class TrainingRun implements SmartInitializingSingleton
{
    private static final String ON_REFRESH = "onRefresh";

    private final TestIsolation isolation = new TestIsolation();
    private UkehiNode node;

    /** Spring does not read this property from its environment. So no file can isolate a service that goes on. */
    static boolean isOn()
    {
        return ON_REFRESH.equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    }

    /** A process that is restored from a checkpoint goes on, so its member cannot be a temporary one. */
    static void refuseCheckpoint()
    {
        if (ON_REFRESH.equalsIgnoreCase(SpringProperties.getProperty("spring.context.checkpoint")))
        {
            throw new IllegalStateException("a checkpoint cannot hold a member of Ukehi, which has open files and " +
                "sockets: remove spring.context.checkpoint, and use class data sharing (spring.context.exit)");
        }
    }

    /** @param completion adds the state machine, and lets the program change the settings. */
    UkehiNode launch(final Environment environment, final Consumer<NodeContext> completion)
    {
        final NodeContext context = isolation.isolate(EnvironmentSettings.of(environment), Map.of());
        final int id = context.memberId();
        final String members = context.members();
        final String data = context.dataDirectoryName();
        completion.accept(context);
        // The program's customizers may have named the real cluster. Certificates, groups and drivers come later.
        node = UkehiNode.launch(context.memberId(id).members(members).dataDirectoryName(data).joining(false)
            .listenHost(null).httpEndpoint("off").httpToken(null).archiveDirectoryName(null)
            .securityDirectoryName(null).securityPlain(false).ipcGroup(null).aeronDirectoryName(null)
            .driverMode(DriverMode.EXTERNAL == context.driverMode() ? DriverMode.INVOKER : context.driverMode()));
        return node;
    }

    /** Spring halts the JVM next, and destroys no bean. The image must not keep the temporary files. */
    @Override
    public void afterSingletonsInstantiated()
    {
        if (null != node)
        {
            node.close();
            isolation.destroy();
        }
    }
}
