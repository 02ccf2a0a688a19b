package io.ukehi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ukehi.sim.Simulate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The build picks the fixtures in the simulator's jar by their names. A user has only that jar and the engine's. */
@Tag("compute")
class SimulatorJarTest
{
    private static final Path TARGET = Repository.ROOT.resolve("engine/target");

    @Test
    @Tag("long")
    void shouldHaveEveryClassThatTheSimulatorUses()
    {
        final JavaClasses jar = new ClassFileImporter().importPath(TARGET.resolve("simulator"));
        assertTrue(jar.contain(Simulate.class));
        assertEquals(List.of(), jar.stream().flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(dependency -> dependency.getTargetClass().getBaseComponentType()).map(JavaClass::getName).distinct()
            .filter(name -> !jar.contain(name) && !isInEngine(name)).sorted().toList());
    }

    private static boolean isInEngine(final String name)
    {
        return name.matches("[a-z]+|(java|org\\.agrona|io\\.aeron|io\\.ukehi\\.codecs)\\..*") ||
            Files.exists(TARGET.resolve("classes").resolve(name.replace('.', '/') + ".class"));
    }
}
