package io.ukehi.client;

/**
 * Thrown if a client cannot take its sender's name, or has lost it. The client sends no command any more, but it can
 * still read.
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
