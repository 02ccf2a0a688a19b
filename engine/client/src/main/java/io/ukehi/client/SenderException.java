package io.ukehi.client;

/**
 * Thrown if a client cannot take its sender's name, or has lost it. The client sends no command any more, but it can
 * still read.
 * <p>
 * A client loses its name if another process takes it, an operator removes it, the state machine closes the client's
 * session, a restored cluster replaces the one that the client has used, a recovery has lost its commands, or the
 * client loses the right to write. A session that expires does not cost the name.
 * <p>
 * The cluster takes up to 1,024 names. Their replies count against the members' memory for kept replies, and the
 * cluster refuses new names while those without a session take a quarter of that memory. With security, a sender's name
 * belongs to the name in the certificate that has taken it.
 */
public final class SenderException extends UkehiClientException
{
    private static final long serialVersionUID = 1L;

    private final String successor;

    SenderException(final String message, final String successor)
    {
        super(message);
        this.successor = successor;
    }

    /**
     * Describes the process that has taken the name from this client; null if none has. If there is one, this process
     * should stop sending: to connect again would take the name back. Otherwise it may connect again, and continue
     * after the last applied number.
     */
    public String successor()
    {
        return successor;
    }
}
