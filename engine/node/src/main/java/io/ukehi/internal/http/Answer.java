package io.ukehi.internal.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * An answer to an HTTP request. It is closed after it was sent, or could not be sent.
 *
 * @param code   the HTTP status code.
 * @param type   the content type.
 * @param length the length of the content in bytes.
 * @param body   writes the content.
 */
record Answer(int code, String type, long length, Body body) implements Closeable
{
    /** The content of an answer. */
    interface Body extends Closeable
    {
        /**
         * Writes everything.
         *
         * @param progress to be called between the parts of a long body: the client gets as much time for the next one
         *                 as for a whole request.
         */
        void writeTo(OutputStream out, Runnable progress) throws IOException;

        @Override
        default void close() throws IOException
        {
        }
    }

    static final int OK = 200;
    static final int ACCEPTED = 202;
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int NOT_ALLOWED = 405;
    static final int CONFLICT = 409;
    static final int MISDIRECTED = 421;
    static final int INTERNAL_ERROR = 500;
    static final int UNAVAILABLE = 503;

    Answer(final int code, final String type, final byte[] content)
    {
        this(code, type, content.length, (out, progress) -> out.write(content));
    }

    static Answer text(final int code, final String text)
    {
        return new Answer(code, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static Answer json(final int code, final Object value)
    {
        return new Answer(code, "application/json", (Json.of(value) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** For a probe, which reads only the code. The text is for people. */
    static Answer health(final String problem)
    {
        return null == problem ? text(OK, "ok") : text(UNAVAILABLE, problem);
    }

    @Override
    public void close() throws IOException
    {
        body.close();
    }
}
