package io.millrace.server.api.controller;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.Usage;
import io.millrace.network.request.Request;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// Holds one request that makes or deletes partitions to its client's `controller_mutation_rate`
/// (KIP-599). Kafka's controller tells of each topic, on its thread. The node's own requests have
/// no quota: groups and transactions live in the topics that it makes.
final class PartitionQuota implements Consumer<Integer> {

  /// The versions from which on a client understands that a topic is refused for its quota. Older
  /// ones get what they ask for, and wait afterwards.
  private static final Map<ApiKeys, Integer> FIRST_STRICT =
      Map.of(ApiKeys.CREATE_TOPICS, 6, ApiKeys.DELETE_TOPICS, 5, ApiKeys.CREATE_PARTITIONS, 3);

  private final ClientQuotas quotas;
  private final @Nullable Usage usage;
  private final boolean strict;
  private volatile int throttleMs;

  PartitionQuota(ClientQuotas quotas, Request request) {
    this.quotas = quotas;
    this.usage =
        request.caller().isNode()
            ? null
            : quotas.usage(
                ClientQuotaType.CONTROLLER_MUTATION,
                request.principal(),
                request.caller().clientId());
    this.strict = request.version() >= FIRST_STRICT.getOrDefault(request.api(), 0);
  }

  /// @throws ThrottlingQuotaExceededException where the client has used up its quota before
  @Override
  public void accept(Integer partitions) {
    if (usage == null) {
      return;
    }
    long nowMs = quotas.nowMs();
    if (!strict) {
      throttleMs = usage.use(partitions, nowMs);
      return;
    }
    int waitMs = usage.waitFor(0, nowMs);
    if (waitMs > 0) {
      throttleMs = waitMs;
      throw new ThrottlingQuotaExceededException(
          waitMs, Errors.THROTTLING_QUOTA_EXCEEDED.message());
    }
    usage.use(partitions, nowMs);
  }

  /// How long the client is to wait, for the answer.
  int throttleMs() {
    return throttleMs;
  }
}
