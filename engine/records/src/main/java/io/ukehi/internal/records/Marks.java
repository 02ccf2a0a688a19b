package io.ukehi.internal.records;

import java.lang.reflect.AnnotatedElement;

/** Reads the annotations of the API. The API's package uses this package, so this one cannot name them. */
public interface Marks
{
    /** The value of {@code @Tag}, or null. */
    Integer tag(AnnotatedElement element);

    /** The value of {@code @Since}, or null. */
    Integer since(AnnotatedElement element);
}
