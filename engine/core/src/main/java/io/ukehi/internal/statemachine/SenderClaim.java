package io.ukehi.internal.statemachine;

import io.ukehi.codecs.entry.SenderOpenEntryDecoder;
import io.ukehi.codecs.entry.SenderOpenEntryEncoder;
import io.ukehi.once.Sender;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A client's request for a sender's name.
 *
 * @param name             as {@link Sender#isName} requires.
 * @param process          describes the client's process for people, in printable ASCII.
 * @param holderId         chosen at random by the client, and the same in all its sessions; greater than 0.
 * @param expectedHolderId the name is taken only from this holder or from the client itself; 0 for a new name.
 */
public record SenderClaim(String name, String process, long holderId, long expectedHolderId)
{
    /** Greatest length of the description of a process. */
    public static final int MAX_PROCESS_LENGTH = 64;

    /** Greatest length of a claim in an entry. */
    public static final int MAX_LENGTH =
        SenderOpenEntryEncoder.BLOCK_LENGTH + Sender.MAX_NAME_LENGTH + MAX_PROCESS_LENGTH;

    /** Whether a correct client may send it. */
    public boolean isValid()
    {
        return Sender.isName(name) && holderId > 0 && process.length() <= MAX_PROCESS_LENGTH &&
            process.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    /** Bytes that it takes in an entry. */
    int length()
    {
        return SenderOpenEntryEncoder.BLOCK_LENGTH + name.length() + process.length();
    }

    /** Writes it as a SenderOpenEntry with its two texts. Returns the end. */
    public int write(final MutableDirectBuffer buffer, final int offset)
    {
        new SenderOpenEntryEncoder().wrap(buffer, offset)
            .holderId(holderId)
            .expectedHolderId(expectedHolderId)
            .nameLength((short)name.length())
            .processLength((short)process.length());
        buffer.putStringWithoutLengthAscii(offset + SenderOpenEntryEncoder.BLOCK_LENGTH, name + process);
        return offset + length();
    }

    /** Null if the bytes begin with no valid claim, on every replica alike. The length may be negative. */
    static SenderClaim read(final DirectBuffer buffer, final int offset, final int length)
    {
        final int blockLength = SenderOpenEntryDecoder.BLOCK_LENGTH;
        if (length < blockLength)
        {
            return null;
        }
        final SenderOpenEntryDecoder block =
            new SenderOpenEntryDecoder().wrap(buffer, offset, blockLength, SenderOpenEntryDecoder.SCHEMA_VERSION);
        final int nameLength = block.nameLength();
        if (length < blockLength + nameLength + block.processLength())
        {
            return null;
        }
        final SenderClaim claim = new SenderClaim(
            buffer.getStringWithoutLengthAscii(offset + blockLength, nameLength),
            buffer.getStringWithoutLengthAscii(offset + blockLength + nameLength, block.processLength()),
            block.holderId(), block.expectedHolderId());
        return claim.isValid() ? claim : null;
    }
}
