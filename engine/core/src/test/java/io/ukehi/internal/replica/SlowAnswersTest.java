package io.ukehi.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ukehi.codecs.client.QueryCode;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowAnswersTest
{
    @Test
    void shouldKeepAnAnswerThroughALongCallAndFreeItAfterAnIdleMinute()
    {
        final SlowAnswers answers = new SlowAnswers(10);
        answers.add(new SlowAnswers.Answer(1, 2, QueryCode.FAILED, 0, new byte[10], 0));
        answers.doTimeouts(100 * SlowAnswers.SLOW_NS);
        assertEquals(QueryCode.FAILED, answers.find(1, 2).code);

        LongStream.rangeClosed(101, 161).forEach(second -> answers.doTimeouts(second * SlowAnswers.SLOW_NS));
        assertNull(answers.find(1, 2));
    }
}
