package io.ukehi.internal.assertion;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class InvariantTest
{
    @Test
    void shouldSayThatTheRuleIsBrokenWhenItDoesNotHold()
    {
        assertBegins("this rule is broken: \"terms never fall\". ", () -> Invariant.check(false, "terms never fall"));
        assertBegins("this rule is broken: \"a rule\" (with 1). ", () -> Invariant.check(false, "a rule", 1));
        assertBegins("this rule is broken: \"a rule\" (with 1, 2). ", () -> Invariant.check(false, "a rule", 1, 2));
    }

    private static void assertBegins(final String text, final Executable check)
    {
        final String message = assertThrows(Invariant.Violation.class, check).getMessage();
        assertTrue(message.startsWith(text), message);
    }
}
