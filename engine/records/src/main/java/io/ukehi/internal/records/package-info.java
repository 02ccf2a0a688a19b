/**
 * Implements the record format. {@code Derivation} inspects classes and yields a {@code Shape}. {@code ValueFormat} and
 * {@code KeyFormat} turn a shape into a tree of coders, and {@code Description} turns it into text.
 */
package io.ukehi.internal.records;
