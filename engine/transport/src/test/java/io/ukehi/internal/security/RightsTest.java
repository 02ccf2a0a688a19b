package io.ukehi.internal.security;

import static io.ukehi.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ukehi.statemachine.ClientIdentity.Role;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RightsTest
{
    private final Rights rights = new Rights(new AtomicInteger());
    private final KeyLink one = new KeyLink(null, false, Map.of());
    private final KeyLink two = new KeyLink(null, false, Map.of());

    @Test
    void shouldKeepWritingAndNameTheMemberWhenOnlyOneHasLoweredTheRole()
    {
        rights.onGranted(one, "one", Role.WRITE);
        rights.onGranted(two, "two", Role.READ);

        assertFalse(rights.isReadOnly());
        assertTrue(rights.lowerings().startsWith("\ntwo now gives this client the role read"));
    }

    @Test
    void shouldCountAsRefusedOnlyWhenNoMemberThatAnswersAdmitsIt()
    {
        rights.onGranted(one, "one", Role.WRITE);
        rights.onRefused(two, "two refuses");
        assertNull(rights.refusal());

        rights.onGone(one);
        assertEquals("\ntwo refuses", rights.refusal());
        assertTrue(rights.isReadOnly());

        rights.onGranted(two, "two", Role.WRITE);
        assertNull(rights.refusal());
        assertFalse(rights.isReadOnly());
    }

    @Test
    void shouldLetAClientWaitWhenItWasNeverAdmitted()
    {
        rights.onRefused(one, "one refuses");

        assertFalse(rights.isReadOnly());
    }

    @Test
    void shouldKnowAReaderAtOnceWhenAllFirstAttemptsHaveEnded()
    {
        rights.onFirstAttempt(one);
        rights.onFirstAttempt(two);
        rights.onGranted(one, "one", Role.READ);
        assertFalse(rights.isReadOnly());

        rights.onGone(two);
        assertTrue(rights.isReadOnly());
    }

    @Tag("long")
    @Test
    void shouldDecideWithoutAMemberWhenItsFirstAttemptHangs()
    {
        rights.onFirstAttempt(two);
        rights.onGranted(one, "one", Role.WRITE);
        rights.onRefused(one, "one refuses");
        assertNull(rights.refusal());

        await(() -> null != rights.refusal());
    }

    @Test
    void shouldKeepALimitWhenAnotherLinkBeginsLater()
    {
        rights.onGranted(one, "one", Role.READ);
        rights.onFirstAttempt(two);
        rights.onGranted(one, "one", Role.READ);

        assertTrue(rights.isReadOnly());
    }
}
