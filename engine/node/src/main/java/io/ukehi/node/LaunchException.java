package io.ukehi.node;

import io.ukehi.internal.aeron.NetworkException;

/** A node could not be launched for a reason outside its settings, such as a port in use or a missing driver. */
public final class LaunchException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    LaunchException(final NetworkException problem)
    {
        super(problem.getMessage(), problem.getCause());
    }
}
