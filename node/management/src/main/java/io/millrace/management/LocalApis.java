package io.millrace.management;

import io.millrace.security.Caller;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/// This broker's own Kafka API handlers, called without a connection.
@FunctionalInterface
public interface LocalApis {

  /// @param caller is authorized and audited as on a connection; its API must match the request
  CompletableFuture<ApiMessage> call(Caller caller, ApiMessage request);
}
