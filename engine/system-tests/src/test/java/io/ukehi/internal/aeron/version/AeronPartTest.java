package io.ukehi.internal.aeron.version;

import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.NetworkPublication;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.agrona.SemanticVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Says what an upgrade of Aeron or Agrona has broken that the compiler cannot see. */
class AeronPartTest
{
    /**
     * Renames packages in classes and in their strings, as Maven's shade plugin does. The new names are as long as the
     * old ones, so that the class files stay valid.
     */
    private static final class Relocator extends ClassLoader
    {
        Relocator()
        {
            super(getPlatformClassLoader());
        }

        static String moved(final String text)
        {
            return text.replaceAll("org([./]agrona)", "app$1").replaceAll("io([./]aeron)", "my$1");
        }

        @Override
        protected Class<?> findClass(final String name) throws ClassNotFoundException
        {
            final String file = name.replace("app.agrona", "org.agrona").replace("my.aeron", "io.aeron")
                .replace('.', '/') + ".class";
            try (InputStream in = AeronPart.class.getClassLoader().getResourceAsStream(file))
            {
                if (null == in || !name.equals(moved(name)))
                {
                    throw new ClassNotFoundException(name);
                }
                final byte[] bytes = moved(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .getBytes(StandardCharsets.ISO_8859_1);
                return defineClass(name, bytes, 0, bytes.length);
            }
            catch (final IOException ex)
            {
                throw new ClassNotFoundException(name, ex);
            }
        }
    }

    static Stream<AeronPart> usedParts()
    {
        return Stream.of(AeronPart.values()).filter(AeronPart::isUsed);
    }

    @Test
    void shouldTakeTheVersionOfTheBuild()
    {
        assertDoesNotThrow(AeronVersions::checkWithCluster);
    }

    @ParameterizedTest
    @MethodSource("usedParts")
    void shouldFindEachPart(final AeronPart part)
    {
        assertDoesNotThrow(part::find, "with Aeron " + AeronVersions.driverVersion() + " Ukehi misses " + part);
    }

    @Test
    void shouldFindEachPartInAJarThatHasMovedAeronAndAgrona() throws ReflectiveOperationException
    {
        final Class<?> moved = new Relocator().loadClass(AeronPart.class.getName());
        final Method find = moved.getDeclaredMethod("find");
        find.setAccessible(true);
        for (final AeronPart part : usedParts().toList())
        {
            final Member found = (Member)find.invoke(moved.getEnumConstants()[part.ordinal()]);
            assertEquals(Relocator.moved(((Member)part.find()).getDeclaringClass().getName()),
                found.getDeclaringClass().getName());
        }
    }

    @Test
    void shouldDoWithoutTheSendMethodWhenItIsMissingOrDiffers()
    {
        final AeronPart missing = AeronInternals.hasExecutor() ? AeronPart.RESOURCE_QUEUE : AeronPart.EXECUTOR_IDLE;

        assertTrue(StreamDuties.canSend());
        assertTrue(StreamDuties.arePossible());
        assertNull(StreamDuties.find(missing, NetworkPublication.class, long.class));
        assertNull(StreamDuties.find(AeronPart.SCAN_IMAGE, NetworkPublication.class, long.class));
    }

    @Test
    void shouldAskAeronsVersionValidator()
    {
        final ClusteredServiceContainer.Context context = new ClusteredServiceContainer.Context();
        AeronInternals.concludeVersionValidator(context);
        final int own = SemanticVersion.compose(1, 2, 0);

        assertTrue(AeronInternals.isVersionCompatible(context, own, SemanticVersion.compose(1, 1, 0)));
        assertFalse(AeronInternals.isVersionCompatible(context, own, SemanticVersion.compose(2, 0, 0)));
    }
}
