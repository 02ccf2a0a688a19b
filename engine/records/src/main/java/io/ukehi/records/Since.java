package io.ukehi.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a component, a member of a sealed interface or a constant that was added after the first release. Until its
 * state machine version is in force, a {@link Codec} behaves as if it did not exist, so that old and new members agree.
 * <p>
 * A new component stands at the end of its record, and older bytes give it a default: zero, false, or an empty string,
 * array, {@code Optional} or collection. The record's constructor must accept that default. Dates, times,
 * {@code UUID}, enumerations, records and sealed interfaces have no default, so add them as an {@code Optional}.
 * <p>
 * The constructor should also keep the default: a client that sends another value in its place is refused below this
 * version. Give the default its meaning in a method, such as {@code currencyOrEuro()}.
 *
 * @see io.ukehi.statemachine.StateMachine#rulesVersion()
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface Since
{
    /** The state machine version that brought the addition: 1 or more, and higher than every released version. */
    int value();
}
