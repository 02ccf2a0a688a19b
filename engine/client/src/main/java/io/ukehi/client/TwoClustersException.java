package io.ukehi.client;

/**
 * Thrown if the client's endpoints lead to different clusters, or to another one than before. The message names the
 * clusters. The call that throws this has applied nothing.
 * <p>
 * A client recognizes its cluster by the cluster's identity, and ignores another cluster that answers at the address of
 * a removed member. But it sends nothing while its endpoints or the current members lead to different clusters. So take
 * a removed member out of the endpoints before another cluster uses its address. A node's own client drops removed
 * members by itself. If the address changes hands while the old leader's answer is on its way, the client may open a
 * session in the other cluster. It sends no command in that session, which expires. But an operator's request can reach
 * the other cluster in that moment, and a named sender can leave its name there.
 * <p>
 * The client takes its first identity from one of its endpoints. If they are all silent, more than half of its
 * endpoints and of the members that these have named, counted together, must answer with one identity. Otherwise
 * restart the client with current endpoints. A cluster has no identity until its first entry is committed, and until
 * the client has got one, it cannot recognize another cluster. It then believes an endpoint rather than a reported
 * address.
 * <p>
 * The client switches to a new identity only if that cluster was restored from its own, or from the same cluster as its
 * own. Most of its endpoints and members must have answered with it, and none last with the old one. If an old address
 * stays silent, restart the client. With {@link ClientContext#clusterIdentity(String)} the client never switches, and
 * neither does a node's own client.
 */
public final class TwoClustersException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    TwoClustersException(final String message)
    {
        super(message);
    }
}
