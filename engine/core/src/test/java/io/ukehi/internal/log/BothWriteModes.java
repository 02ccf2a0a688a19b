package io.ukehi.internal.log;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of a class twice. Its parameter is the value for {@link LogConfig#isMapped(boolean)}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedClass(name = "mapped: {0}")
@ValueSource(booleans = {false, true})
@interface BothWriteModes
{
}
