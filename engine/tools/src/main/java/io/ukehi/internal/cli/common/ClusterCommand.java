package io.ukehi.internal.cli.common;

import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that asks a cluster something and prints the result. */
public abstract class ClusterCommand implements Callable<Integer>
{
    /** Where the cluster is. */
    @Mixin
    protected ClusterOptions cluster = new ClusterOptions();

    /** How to print. */
    @Mixin
    protected Output output = new Output();

    /** Sets what {@code --endpoints} would. Returns this. */
    public final ClusterCommand at(final String endpoints)
    {
        cluster.endpoints = endpoints;
        return this;
    }
}
