package io.millrace.console.access;

import java.io.IOException;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/// Some brokers that are asked together.
public interface Brokers {

  /// Blocks.
  ///
  /// @param request by the broker's id
  /// @return by the broker's id; a broker that does not answer in time is missing
  /// @throws IOException where the cluster does not let the caller in
  <R extends AbstractResponse> Map<Integer, R> ask(
      IntFunction<AbstractRequest.Builder<?>> request, Class<R> type)
      throws IOException, InterruptedException;
}
