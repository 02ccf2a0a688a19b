package io.ukehi.node;

import io.ukehi.Child;
import io.ukehi.client.AsyncClient;
import io.ukehi.client.ClientContext;
import io.ukehi.internal.os.Jvm;
import io.ukehi.internal.os.OwnDirectory;
import io.ukehi.typed.Context;
import io.ukehi.typed.Table;
import io.ukehi.typed.TypedClient;
import io.ukehi.typed.TypedMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A server deploys and undeploys an application with a node and a client, each time in a class loader of its own, and
 * on threads that outlive it. {@code ukehi.deployments} sets how often. The server is a process of its own, so that no
 * other test changes its figures.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class RedeploymentTest
{
    private static final int DEPLOYMENTS = Integer.getInteger("ukehi.deployments", 6);
    private static final long MIB = 1 << 20;

    @TempDir
    private Path directory;

    /** What a process has at one moment. Native memory is all that the JVM has allocated for Unsafe and buffers. */
    private record Use(long threads, long descriptors, long mappings, long nativeBytes, long loaders)
    {
    }

    /** Uses Ukehi as a web application does. Only the copies in other class loaders run. */
    public static final class Application extends TypedMachine<String, String, Long> implements Consumer<Path>
    {
        private final Table<String, Long> counts = table(1, String.class, Long.class);

        @Override
        protected Long apply(final String word, final Context context)
        {
            counts.put(word, counts.get(word).orElse(0L) + 1);
            return counts.get(word).orElseThrow();
        }

        @Override
        protected Long query(final String word)
        {
            return counts.get(word).orElse(0L);
        }

        @Override
        public void accept(final Path data)
        {
            final String members = NodeContext.membersOnFreePorts(1);
            try (UkehiNode node = UkehiNode.launch(new NodeContext().memberId(1).members(members).stateMachine(this)
                .dataDirectoryName(data.toString()).segmentLength(2 * (int)MIB).httpEndpoint("localhost"));
                AsyncClient client = AsyncClient.connect(new ClientContext().endpoints(members).embeddedDriver(true)))
            {
                new TypedClient<>(node.client(), codecs()).submit("word").join();
                final TypedClient<String, String, Long> remote = new TypedClient<>(client, codecs());
                remote.submit("word");
                assertEquals(2, remote.query("word").join().value());
            }
        }
    }

    /** Deploys on its main thread and on a pooled daemon in turn. */
    static final class Server
    {
        private static final List<WeakReference<ClassLoader>> LOADERS = new ArrayList<>();

        private Server()
        {
        }

        public static void main(final String[] args) throws Exception
        {
            final Path data = Path.of(args[0], "data");
            final ExecutorService pool = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
            Use first = null;
            for (int i = 1; i <= Integer.parseInt(args[1]); i++)
            {
                final long directBefore = directBytes();
                if (0 == i % 2)
                {
                    pool.submit(() -> deploy(data)).get();
                }
                else
                {
                    deploy(data);
                }
                // No collection has run since the launch, because the young generation is large.
                assertTrue(directBytes() - directBefore < MIB, () -> "left: " + (directBytes() - directBefore));
                OwnDirectory.delete(data);
                final Use use = measure();
                first = 2 == i ? use : first;
                System.out.println(i + ": " + use);
                assertEquals(0, use.loaders);
                assertTrue(null == first || use.threads <= first.threads + 1 && use.descriptors <= first.descriptors &&
                    use.mappings <= first.mappings && use.nativeBytes <= first.nativeBytes + MIB, use::toString);
            }
        }

        @SuppressWarnings("unchecked")
        private static Void deploy(final Path data) throws Exception
        {
            final List<URL> urls = new ArrayList<>();
            for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
            {
                urls.add(Path.of(entry).toUri().toURL());
            }
            final ClassLoader before = Thread.currentThread().getContextClassLoader();
            try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()))
            {
                LOADERS.add(new WeakReference<>(loader));
                Thread.currentThread().setContextClassLoader(loader);
                ((Consumer<Path>)loader.loadClass(Application.class.getName()).getConstructor().newInstance())
                    .accept(data);
                return null;
            }
            finally
            {
                Thread.currentThread().setContextClassLoader(before);
            }
        }

        private static long directBytes()
        {
            return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> "direct".equals(pool.getName())).mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        }

        private static Use measure() throws Exception
        {
            for (int i = 0; i < 3 || i < 50 && LOADERS.stream().anyMatch(loader -> !loader.refersTo(null)); i++)
            {
                System.gc();
                Thread.sleep(20);
            }
            final String summary = (String)ManagementFactory.getPlatformMBeanServer().invoke(
                new javax.management.ObjectName("com.sun.management:type=DiagnosticCommand"), "vmNativeMemory",
                new Object[]{new String[]{"summary", "scale=b"}}, new String[]{String[].class.getName()});
            return new Use(
                Thread.getAllStackTraces().size(), new File("/proc/self/fd").list().length,
                Files.readAllLines(Path.of("/proc/self/maps")).stream()
                    .filter(line -> line.matches(".*(/dev/shm|/data/).*")).count(),
                Long.parseLong(summary.replaceFirst("(?s).*Other \\(reserved=(\\d+).*", "$1")),
                LOADERS.stream().filter(loader -> !loader.refersTo(null)).count());
        }
    }

    @Test
    void shouldLeaveNoThreadsDescriptorsNativeMemoryOrClassLoaders() throws Exception
    {
        final Jvm jvm = Jvm.brief("-XX:+UseSerialGC", "-Xmx768m", "-Xmn512m", "-XX:MetaspaceSize=256m",
            "-XX:SoftRefLRUPolicyMSPerMB=0", "-XX:NativeMemoryTracking=summary");
        try (Child server = new Child(jvm.program(Server.class, directory, DEPLOYMENTS)))
        {
            assertEquals(0, server.awaitExit(60 + 20L * DEPLOYMENTS), server.output());
            server.output().lines().filter(line -> line.contains(": Use[")).forEach(System.out::println);
        }
    }
}
