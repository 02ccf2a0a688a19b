package io.ukehi.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ukehi.codecs.client.AdminCode;
import io.ukehi.codecs.client.Consistency;
import io.ukehi.codecs.client.NodeRole;
import io.ukehi.codecs.client.QueryCode;
import io.ukehi.internal.client.Codes;
import io.ukehi.raft.AdminOutcome;
import io.ukehi.raft.MemberState;
import io.ukehi.raft.QueryOutcome;
import io.ukehi.raft.ReadConsistency;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** The enumerations of the API follow the schema. */
class CodesTest
{
    private static <E extends Enum<E>> long distinct(final Class<E> type, final Enum<?>[] codes)
    {
        return Arrays.stream(codes).map(code -> Codes.as(type, code)).distinct().count();
    }

    @Test
    void shouldHaveAConstantForEachCode()
    {
        assertEquals(AdminOutcome.values().length, distinct(AdminOutcome.class, AdminCode.values()));
        assertEquals(QueryOutcome.values().length, distinct(QueryOutcome.class, QueryCode.values()));
        assertEquals(MemberState.values().length, distinct(MemberState.class, NodeRole.values()));
        assertEquals(Consistency.values().length - 1, distinct(Consistency.class, ReadConsistency.Level.values()));
    }
}
