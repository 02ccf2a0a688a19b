package io.ukehi.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Asks a member for its status over HTTP, with one short request. An HTTP client of the JDK would take several times as
 * long to load as the answer takes.
 */
public final class StatusRequest
{
    /** Of a member, or of the first of its groups. */
    public static final String PATH = "/status";

    private static final int MAX_LENGTH = 256 * 1024;
    private static final int NS_PER_MS = 1_000_000;

    private StatusRequest()
    {
    }

    /** What precedes each path of a group, if the members have several groups. */
    public static String prefixOf(final int groupId)
    {
        return ServedGroups.PATH + groupId;
    }

    /**
     * Sends the request and waits for the answer.
     *
     * @param path      {@link #PATH}, or the same of a group: see {@link #prefixOf}.
     * @param timeoutNs for all of it.
     * @return the JSON text; not checked.
     * @throws IOException if the member does not answer there in time, or answers anything else.
     */
    public static String send(final String host, final int port, final String path, final long timeoutNs)
        throws IOException
    {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        try (Socket socket = new Socket())
        {
            socket.connect(new InetSocketAddress(host, port), millisUntil(deadlineNs));
            socket.setTcpNoDelay(true);
            final String request = "GET " + path + " HTTP/1.0\r\nHost: " + host + ":" + port + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            final byte[] answer = new byte[MAX_LENGTH];
            final InputStream input = socket.getInputStream();
            int length = 0;
            int count = 0;
            while (count >= 0 && length < MAX_LENGTH)
            {
                socket.setSoTimeout(millisUntil(deadlineNs));
                length += count;
                count = input.read(answer, length, MAX_LENGTH - length);
            }
            return bodyOf(new String(answer, 0, length, StandardCharsets.UTF_8));
        }
    }

    private static int millisUntil(final long deadlineNs) throws IOException
    {
        final long restMs = (deadlineNs - System.nanoTime()) / NS_PER_MS;
        if (restMs <= 0)
        {
            throw new IOException("no answer in time");
        }
        return (int)Math.min(restMs, Integer.MAX_VALUE);
    }

    private static String bodyOf(final String answer) throws IOException
    {
        final int end = answer.indexOf("\r\n\r\n");
        if (end < 0 || !answer.matches("(?s)HTTP/1\\.[01] 200 .*"))
        {
            throw new IOException("no status in the answer");
        }
        return answer.substring(end + 4);
    }
}
