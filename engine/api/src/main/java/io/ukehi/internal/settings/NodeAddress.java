package io.ukehi.internal.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A member of the cluster and its addresses.
 *
 * @param id         of the member, 1 or greater.
 * @param host       name or address.
 * @param peerPort   UDP port for the other members.
 * @param clientPort UDP port for clients.
 */
public record NodeAddress(int id, String host, int peerPort, int clientPort)
{
    private static final int MAX_PORT = 65_535;
    private static final String IPV6 = "(\\p{XDigit}*:){2}[\\p{XDigit}:.]*(%[\\w.-]+)?";
    private static final Pattern HOST = Pattern.compile("[\\p{L}\\p{M}\\p{N}._-]+|" + IPV6 + "|\\[" + IPV6 + "]");

    /**
     * Reads {@code 1=host:peerPort:clientPort,2=...}.
     *
     * @param list     of members.
     * @param problems gets a sentence for everything that is wrong.
     * @return the valid members.
     */
    public static List<NodeAddress> parse(final String list, final List<String> problems)
    {
        final List<NodeAddress> members = parseUnreachable(list, problems);
        members.forEach(member -> member.checkReachable(problems));
        return members;
    }

    /** As {@link #parse}, but also accepts wildcard addresses, at which other members could not reach a member. */
    public static List<NodeAddress> parseUnreachable(final String list, final List<String> problems)
    {
        final List<NodeAddress> members = new ArrayList<>();
        for (final String entry : list.split(","))
        {
            final NodeAddress member = parseOne(entry.trim());
            if (null == member)
            {
                problems.add("'" + entry.trim() + "': must be ID=HOST:PEERPORT:CLIENTPORT, with an id from 1 on");
            }
            else
            {
                checkUnique(member, members, problems);
                members.add(member);
            }
        }
        return members;
    }

    private static NodeAddress parseOne(final String entry)
    {
        final int equals = entry.indexOf('=');
        final int second = entry.lastIndexOf(':');
        final int first = second < 0 ? -1 : entry.lastIndexOf(':', second - 1);
        if (equals < 1 || first <= equals + 1)
        {
            return null;
        }
        final int id = number(entry.substring(0, equals), Integer.MAX_VALUE);
        final int peerPort = number(entry.substring(first + 1, second), MAX_PORT);
        final int clientPort = number(entry.substring(second + 1), MAX_PORT);
        final String host = entry.substring(equals + 1, first).trim();
        return id < 1 || peerPort < 1 || clientPort < 1 || !isWord(host) ?
            null : new NodeAddress(id, host, peerPort, clientPort);
    }

    private static boolean isWord(final String host)
    {
        return !host.isEmpty() &&
            host.chars().noneMatch(c -> Character.isWhitespace(c) || "|?=/".indexOf(c) >= 0);
    }

    /** Whether a text is a host without a port. */
    public static boolean isHost(final String text)
    {
        return isWord(text) && 1 != text.chars().filter(c -> ':' == c).count() && !text.contains("]:");
    }

    private static int number(final String digits, final int max)
    {
        try
        {
            final int value = Integer.parseInt(digits.trim());
            return value <= max ? value : -1;
        }
        catch (final NumberFormatException ignore)
        {
            // The caller reports the error with the whole entry.
            return -1;
        }
    }

    private static void checkUnique(
        final NodeAddress member, final List<NodeAddress> others, final List<String> problems)
    {
        if (member.peerPort == member.clientPort)
        {
            problems.add("member " + member.id + ": its two ports must differ, both are " + member.peerPort);
        }
        for (final NodeAddress other : others)
        {
            if (other.id == member.id)
            {
                problems.add("member " + member.id + ": must be named once");
            }
            else
            {
                member.checkNoSharedPort(other, problems);
            }
        }
    }

    /** No other member can send to a wildcard address, or to a host that is neither a name nor an address. */
    public void checkReachable(final List<String> problems)
    {
        if (isWildcard(host))
        {
            problems.add("member " + id + ": no member can reach it at " + host + ", an address only for listening: " +
                "name the host or address that the others use, and set ukehi.listen.host=" + host +
                " on the member itself");
        }
        else if (!HOST.matcher(host).matches())
        {
            problems.add("member " + id + ": its host must be an IP address, or a name of letters, digits, '.', '-' " +
                "and '_'");
        }
    }

    /** Whether a host means all addresses of a machine: {@code 0.0.0.0}, {@code ::}, or another spelling of them. */
    public static boolean isWildcard(final String host)
    {
        return "*".equals(host) || host.chars().allMatch(c -> "0.:[]".indexOf(c) >= 0);
    }

    public void checkNoSharedPort(final NodeAddress other, final List<String> problems)
    {
        if (other.host.equalsIgnoreCase(host) && (other.peerPort == peerPort || other.clientPort == clientPort ||
            other.peerPort == clientPort || other.clientPort == peerPort))
        {
            problems.add("members " + other.id + " and " + id + ": must not share a port of one host");
        }
    }

    /** Whether both are the same ports of one machine, also with different spellings of its host. */
    public boolean isSamePlace(final NodeAddress other)
    {
        return peerPort == other.peerPort && clientPort == other.clientPort &&
            (host.equalsIgnoreCase(other.host) || isSameMachine(host, other.host));
    }

    private static boolean isSameMachine(final String host, final String otherHost)
    {
        try
        {
            return InetAddress.getByName(host).equals(InetAddress.getByName(otherHost));
        }
        catch (final UnknownHostException ignore)
        {
            // The name service may no longer know the old name.
            return false;
        }
    }

    /** The text for a configuration, without the id: {@code host:peerPort:clientPort}. */
    public String endpoint()
    {
        return host + ":" + peerPort + ":" + clientPort;
    }

    /** Reads a result of {@link #endpoint()}; returns null for any other text. */
    public static NodeAddress of(final int id, final String endpoint)
    {
        return parseOne(id + "=" + endpoint);
    }

    /** Aeron channel for clients. */
    public String clientChannel()
    {
        return "aeron:udp?endpoint=" + clientEndpoint();
    }

    /** The address for clients: {@code host:port}. */
    public String clientEndpoint()
    {
        return hostInUrl() + ":" + clientPort;
    }

    /** The host as it stands before a port: an IPv6 address has brackets. */
    public String hostInUrl()
    {
        return host.indexOf(':') >= 0 && '[' != host.charAt(0) ? "[" + host + "]" : host;
    }
}
