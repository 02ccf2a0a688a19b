package io.ukehi.example;

import io.ukehi.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ModulesPictureTest
{
    @Test
    void shouldDrawEveryModuleOfTheEngine() throws IOException
    {
        final String picture = Manual.page("internals/modules.svg");
        final Stream<String> drawn = Pattern.compile("font-weight=\"bold\">([\\w-]+)<").matcher(picture)
            .results().map(name -> name.group(1));
        try (Stream<Path> files = Files.list(Repository.ROOT.resolve("engine")))
        {
            final Stream<String> modules =
                files.filter(file -> Files.exists(file.resolve("pom.xml"))).map(file -> file.getFileName().toString());
            assertEquals(modules.sorted().toList(), drawn.sorted().toList());
        }
    }
}
