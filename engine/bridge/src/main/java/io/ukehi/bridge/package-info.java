/**
 * Helps to migrate from Aeron Cluster: {@link io.ukehi.bridge.ServiceBridge} runs its services,
 * {@link io.ukehi.bridge.ClusterGateway} serves its clients, and {@link io.ukehi.bridge.ClusterImport} reads its state.
 * Only this package needs {@code io.aeron:aeron-cluster}.
 */
package io.ukehi.bridge;
