package io.ukehi.benchmarks.survey;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * All inputs of a seed. Input number n is a slice of one random text, so a load neither builds nor stores its inputs,
 * and still knows each answer.
 */
final class Inputs
{
    private static final int STARTS = 1 << 20;
    private static final String LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    final UnsafeBuffer text = new UnsafeBuffer(new byte[STARTS + BareCluster.MAX_BATCH_LENGTH]);

    /** It is odd, so different numbers get different keys, and a million in a row get different starts. */
    private final long scatter;

    Inputs(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        scatter = random.nextLong() | 1;
        for (int i = 0; i < text.capacity(); i++)
        {
            text.putByte(i, (byte)LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
    }

    int offset(final long number)
    {
        return (int)(number * scatter & STARTS - 1);
    }

    byte[] bytes(final long number, final int length)
    {
        return Arrays.copyOfRange(text.byteArray(), offset(number), offset(number) + length);
    }

    String string(final long number, final int length)
    {
        return new String(text.byteArray(), offset(number), length, StandardCharsets.ISO_8859_1);
    }

    /** Has 16 characters. */
    String key(final long number)
    {
        return HexFormat.of().toHexDigits((number + 1) * scatter);
    }

    /** The numbers below a count, in the order of their keys. */
    int[] inKeyOrder(final int count)
    {
        return IntStream.range(0, count).boxed()
            .sorted((first, second) -> Long.compareUnsigned((first + 1) * scatter, (second + 1) * scatter))
            .mapToInt(Integer::intValue).toArray();
    }

    /** Throws unless an answer equals the input with this number and length. */
    void check(final long number, final int length, final DirectBuffer answer, final int from, final int answerLength)
    {
        final int offset = offset(number);
        long difference = length ^ answerLength;
        int i = 0;
        for (; length == answerLength && i + Long.BYTES <= length; i += Long.BYTES)
        {
            difference |= text.getLong(offset + i) ^ answer.getLong(from + i);
        }
        for (; length == answerLength && i < length; i++)
        {
            difference |= text.getByte(offset + i) ^ answer.getByte(from + i);
        }
        if (0 != difference)
        {
            throw new IllegalStateException("answer " + number + " has " + answerLength + " bytes, which differ " +
                "from the " + length + " that are due");
        }
    }
}
