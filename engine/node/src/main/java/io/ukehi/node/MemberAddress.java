package io.ukehi.node;

import io.ukehi.internal.settings.NodeAddress;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A member of the cluster and its addresses.
 *
 * @param id         of the member, 1 or greater.
 * @param host       name or address.
 * @param peerPort   UDP port for the other members.
 * @param clientPort UDP port for clients.
 */
public record MemberAddress(int id, String host, int peerPort, int clientPort)
{
    /**
     * Reads {@code 1=host:peerPort:clientPort,2=...}.
     *
     * @param list     of members.
     * @param problems gets a sentence for everything that is wrong.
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

    /** The text for a configuration, without the id: {@code host:peerPort:clientPort}. */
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
