package io.ukehi.internal.storage;

import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Lets the benchmarks put a model of a disk between a node and its files. A public method of {@code NodeContext} cannot
 * do so, because the API names no internal type. The field is set when that class is initialised.
 */
public final class StorageAccess
{
    /** Takes a {@code NodeContext}, and a function that wraps each directory of that node. */
    public static volatile BiConsumer<Object, UnaryOperator<Storage>> wrapper;

    private StorageAccess()
    {
    }
}
