package io.ukehi.internal.cli.bridge;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What to check, and how long to wait.
 *
 * @param serviceClass     the name of a {@code ClusteredService}, or of a {@code Supplier} of one.
 * @param sharedPackages   packages whose classes are loaded once for all members.
 * @param timeUnit         the unit of the service's times.
 * @param appVersion       the service's version, as Agrona's {@code SemanticVersion} composes it.
 * @param maxMessageLength the longest message to a client in bytes; null for the bridge's default.
 * @param timeout          how long a call of the service may take, and how long a step may make no progress.
 */
public record CheckSettings(
    String serviceClass,
    List<String> sharedPackages,
    TimeUnit timeUnit,
    int appVersion,
    Integer maxMessageLength,
    Duration timeout)
{
}
