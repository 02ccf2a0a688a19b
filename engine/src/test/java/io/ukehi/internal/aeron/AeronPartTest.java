package io.ukehi.internal.aeron;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.service.ClusteredServiceContainer;
import java.util.stream.Stream;
import org.agrona.SemanticVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Says what an upgrade of Aeron or Agrona has broken that the compiler cannot see. */
class AeronPartTest
{
    static Stream<AeronPart> usedParts()
    {
        return Stream.of(AeronPart.values()).filter(AeronPart::isUsed);
    }

    @Test
    void shouldKnowTheVersionOfTheBuild()
    {
        assertDoesNotThrow(AeronVersions::checkWithCluster,
            "run EmbeddedDriverTest and the tests of nodes with this version, and then add it to AeronVersions");
    }

    @ParameterizedTest
    @MethodSource("usedParts")
    void shouldFindEachPart(final AeronPart part)
    {
        assertDoesNotThrow(part::find, "with Aeron " + AeronVersions.driverVersion() + " Ukehi misses " + part);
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
