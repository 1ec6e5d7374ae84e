package io.millrace.simulation;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Calls the management API of a chosen broker, and runs the simulation until the response arrives.
final class ManagementCaller {

  private static final int TIMEOUT_MS = 30_000;

  private final SteadyCluster stage;
  private final List<ClusterClient> brokers;

  ManagementCaller(SteadyCluster stage, World machine) {
    this.stage = stage;
    this.brokers =
        stage.cluster.bootstrap().stream()
            .map(address ->
                new ClusterClient(
                    machine,
                    machine.loops().getFirst(),
                    "management " + address,
                    List.of(address),
                    TIMEOUT_MS))
            .toList();
  }

  /// @throws ApiException the broker's error
  <Q, R> R read(int broker, Operation<Q, R> operation, Q request) {
    return KafkaTransport.response(
        operation,
        (DescribeConfigsResponseData) send(broker, KafkaTransport.read(operation, request)));
  }

  <Q> Errors apply(int broker, Operation<Q, ?> operation, String id, Q request) {
    return Requests.error(
        send(broker, KafkaTransport.change(operation, id, ApiJson.write(request))));
  }

  ApiMessage send(int broker, ApiMessage request) {
    return brokers.get(broker - 1).any().call(request, stage::await);
  }
}
