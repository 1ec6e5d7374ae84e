package io.millrace.simulation.client;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Calls that run the simulation until their response arrives. An error throws its `ApiException`.
public interface BlockingClient {
  /// Sends a request to any broker.
  ApiMessage send(ApiMessage request);

  /// Calls a read operation, or plans a change.
  default <Q, R> R read(Operation<Q, R> operation, Q request) {
    return KafkaTransport.response(
        operation, (DescribeConfigsResponseData) send(KafkaTransport.read(operation, request)));
  }

  /// Executes a change, whose `id` must be unique.
  default <Q> void apply(Operation<Q, ?> operation, String id, Q request) {
    ApiMessage response = send(KafkaTransport.change(operation, id, ApiJson.write(request)));
    var result = ((IncrementalAlterConfigsResponseData) response).responses().getFirst();
    if (result.errorCode() != Errors.NONE.code()) {
      throw Errors.forCode(result.errorCode()).exception(result.errorMessage());
    }
  }
}
