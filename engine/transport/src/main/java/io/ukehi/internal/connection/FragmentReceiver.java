package io.ukehi.internal.connection;

import org.agrona.DirectBuffer;

/** Takes what a port reads from its images. An image is one sender's stream, whose fragments keep their order. */
public interface FragmentReceiver
{
    /**
     * Takes the next fragment of an image. Anybody may have sent it.
     *
     * @param flags         {@link MessageAssembler#FIRST} and {@link MessageAssembler#LAST}.
     * @param messageLength with the first fragment: the length of its message, or more if that is unknown.
     * @return false if the port must offer this fragment again before the sender's next one.
     */
    boolean onFragment(int image, int flags, int messageLength, DirectBuffer buffer, int offset, int length);

    /** An image has ended. */
    void onImageLost(int image);
}
