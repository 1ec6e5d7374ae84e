package io.millrace.server.api.controller;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.Request;
import io.millrace.runtime.Clock;
import java.util.OptionalLong;
import org.apache.kafka.controller.ControllerRequestContext;

/// Makes the context that Kafka's controller takes with each call.
record ControllerContexts(Clock clock, ClientQuotas quotas) {

  /// What a request that makes or deletes partitions may use.
  PartitionQuota quota(Request request) {
    return new PartitionQuota(quotas, request);
  }

  /// For a call that makes or deletes partitions.
  ControllerRequestContext of(Request request, int timeoutMs, PartitionQuota quota) {
    return new ControllerRequestContext(
        request.header().data(), request.principal(), deadline(timeoutMs), quota);
  }

  /// For a call that may take as long as it takes.
  ControllerRequestContext of(Request request) {
    return new ControllerRequestContext(
        request.header().data(), request.principal(), OptionalLong.empty());
  }

  /// For a call that the controller gives up `timeoutMs` from now.
  ControllerRequestContext of(Request request, int timeoutMs) {
    return new ControllerRequestContext(
        request.header().data(), request.principal(), deadline(timeoutMs));
  }

  long nowMs() {
    return clock.wallMs();
  }

  private OptionalLong deadline(int timeoutMs) {
    return OptionalLong.of(clock.nanos() + timeoutMs * 1_000_000L);
  }
}
