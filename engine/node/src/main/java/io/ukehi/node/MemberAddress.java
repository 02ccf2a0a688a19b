package io.ukehi.node;

import io.ukehi.internal.settings.NodeAddress;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A member of the cluster and its addresses.
 *
 * @param id         the member's id, 1 or greater.
 * @param host       the member's host name or IP address.
 * @param peerPort   the UDP port for the other members.
 * @param clientPort the UDP port for clients.
 */
public record MemberAddress(int id, String host, int peerPort, int clientPort)
{
    /**
     * Parses a list of members in the form {@code 1=host:peerPort:clientPort,2=...}.
     *
     * @param list     the text to parse.
     * @param problems receives a sentence for each mistake in the text.
     * @return the valid members.
     */
    public static List<MemberAddress> parse(final String list, final List<String> problems)
    {
        return NodeAddress.parse(list, problems).stream().map(MemberAddress::of).collect(Collectors.toList());
    }

    static MemberAddress of(final NodeAddress address)
    {
        return null == address ? null :
            new MemberAddress(address.id(), address.host(), address.peerPort(), address.clientPort());
    }

    private NodeAddress address()
    {
        return new NodeAddress(id, host, peerPort, clientPort);
    }

    /** The member's address as a list of members has it, without the id: {@code host:peerPort:clientPort}. */
    public String endpoint()
    {
        return address().endpoint();
    }

    /** The address for clients: {@code host:port}. */
    public String clientEndpoint()
    {
        return address().clientEndpoint();
    }
}
