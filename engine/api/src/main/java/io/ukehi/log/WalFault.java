package io.ukehi.log;

/**
 * An error in the files of a log.
 *
 * @param row         the kind of error.
 * @param file        the name of the file in the data directory.
 * @param offset      the offset of the first wrong byte, if known.
 * @param index       the index of the first affected entry; 0 if there is none.
 * @param expectedCrc the checksum computed from the bytes in the file; null if the error is not a wrong checksum.
 * @param foundCrc    the checksum stored in the file; null if the error is not a wrong checksum.
 * @param what        a description for messages.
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
