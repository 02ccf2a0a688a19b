package io.ukehi.records.closed;

/** A record that a test loads into a module of its own. */
public record Secret(long number) {}
