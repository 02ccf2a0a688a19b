package io.ukehi.internal.http;

import com.sun.net.httpserver.Headers;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which requests the endpoint accepts. It keeps out pages from other origins that run in an operator's browser.
 *
 * @param tokenSetting gives the token that operators' requests must have; null to refuse them all.
 * @param proxies      the host names under which proxies offer the endpoint, in lower case.
 */
public record HttpAccess(String tokenSetting, Set<String> proxies)
{
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    /** @param proxies names or URLs, separated by commas; null for none. */
    public static HttpAccess of(final String tokenSetting, final String proxies)
    {
        return new HttpAccess(tokenSetting, Stream.of(Objects.toString(proxies, "").split("[,\\s]+"))
            .filter(name -> !name.isEmpty()).map(HttpAccess::hostOf).collect(Collectors.toSet()));
    }

    /**
     * The present token; null if there is none that can be used. Each call reads a token's file again, so a token ends
     * as soon as its file is replaced or removed.
     */
    String token()
    {
        final String token = HttpToken.read(tokenSetting, new ArrayList<>());
        if (null != token)
        {
            HttpToken.closeToOthers(tokenSetting);
        }
        return token;
    }

    /** Without scheme, port, path, and the dot that ends a full name. */
    private static String hostOf(final String text)
    {
        return text.toLowerCase(Locale.ROOT).replaceFirst("^[a-z]+://", "").replaceFirst("\\.?(:[0-9]*)?(/.*)?$", "");
    }

    /**
     * Whether a page from elsewhere may be asking through a name of its own that leads to loopback (DNS rebinding). Its
     * browser would let it read the answer. Such a page can also set X-Forwarded-Host, so that header proves nothing.
     */
    boolean isForged(final Headers headers, final InetSocketAddress own)
    {
        final String host = hostOf(Objects.toString(headers.getFirst("Host"), "localhost"));
        return own.getAddress().isLoopbackAddress() && !LOOPBACK.contains(host) && !proxies.contains(host) &&
            !host.equalsIgnoreCase(own.getHostString()) && !host.equals(own.getAddress().getHostAddress());
    }

    /** Whether a page of another origin asks. A proxy may change Host, but only a browser sets Sec-Fetch-Site. */
    boolean isForeign(final Headers headers)
    {
        final String origin = headers.getFirst("Origin");
        return null != origin && !"same-origin".equals(headers.getFirst("Sec-Fetch-Site")) &&
            !origin.replaceFirst("^https?://", "").equals(headers.getFirst("Host")) &&
            !proxies.contains(hostOf(origin));
    }
}
