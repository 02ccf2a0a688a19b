package io.ukehi.log;

/**
 * An error in the files of a log.
 *
 * @param row         kind of error.
 * @param file        name in the data directory.
 * @param offset      of the first wrong byte, if known.
 * @param index       of the first affected entry; 0 if there is none.
 * @param expectedCrc of the bytes in the file; null if the error is not a wrong checksum.
 * @param foundCrc    stored in the file; null if the error is not a wrong checksum.
 * @param what        description for messages.
 */
public record WalFault(
    RecoveryCase row, String file, long offset, long index, Integer expectedCrc, Integer foundCrc, String what)
{
    @Override
    public String toString()
    {
        return file + " at offset " + offset + (0 == index ? "" : ", entry " + index) + ": " + row.text() +
            " (" + row + "; " + what + ")";
    }
}
