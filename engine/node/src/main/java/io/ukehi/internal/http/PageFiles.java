package io.ukehi.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/** The files of the page, which are in the jar. */
final class PageFiles
{
    private static final Map<String, Answer> FILES = Map.of(
        "/", read("index.html", "text/html; charset=utf-8"),
        "/page.css", read("page.css", "text/css; charset=utf-8"),
        "/page.js", read("page.js", "text/javascript; charset=utf-8"));

    private PageFiles()
    {
    }

    /** Null if there is no such file. */
    static Answer get(final String path)
    {
        return FILES.get(path);
    }

    private static Answer read(final String name, final String type)
    {
        try (InputStream file = PageFiles.class.getResourceAsStream(name))
        {
            return new Answer(Answer.OK, type, file.readAllBytes());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
