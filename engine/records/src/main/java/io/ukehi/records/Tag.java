package io.ukehi.records;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The number that stands in the bytes for a member of a sealed interface, or for a constant of an enumeration. You may
 * rename and reorder members and constants, but never change, remove or reuse a tag.
 * <p>
 * The components of a record have no tags: their position identifies them.
 * <p>
 * Constants need tags because their ordinals would misread old logs in silence after a reordering, and their names
 * would make old logs unreadable after a renaming.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Tag
{
    /**
     * From 0 to 65,535, and unique within the enumeration, or within the sealed interface and all sealed interfaces
     * that extend it. A tag below 128 takes one byte.
     */
    int value();
}
