package io.millrace.admin.api;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;

/// Calls management operations through Kafka's admin client. Thread-safe.
public record ManagementClient(Admin admin, int timeoutMs) {

  /// Runs a read, or plans a change.
  public <Q, R> KafkaFuture<R> read(Operation<Q, R> operation, Q request) {
    return readAll(operation, List.of(request)).getFirst();
  }

  /// Runs several reads in one request.
  public <Q, R> List<KafkaFuture<R>> readAll(Operation<Q, R> operation, List<Q> requests) {
    List<ConfigResource> resources =
        requests.stream()
            .map(it ->
                new ConfigResource(
                    ConfigResource.Type.TOPIC, operation.path() + "?" + ApiJson.write(it)))
            .toList();
    var answers =
        admin
            .describeConfigs(resources, new DescribeConfigsOptions().timeoutMs(timeoutMs))
            .values();
    return resources.stream()
        .map(it -> Objects.requireNonNull(answers.get(it)))
        .map(answer -> answer.thenApply(it -> ApiJson.readResponse(operation, text(it))))
        .toList();
  }

  /// @param id unique to this change, and the same for each retry of it
  public <Q> KafkaFuture<Void> apply(Operation<Q, ?> operation, String id, Q request) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, operation.path());
    var entries =
        List.of(
            set(KafkaTransport.CHANGE_ID, id),
            set(KafkaTransport.CHANGE_REQUEST, ApiJson.write(request)));
    return admin
        .incrementalAlterConfigs(
            Map.of(resource, entries), new AlterConfigsOptions().timeoutMs(timeoutMs))
        .all();
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  private static String text(Config chunks) {
    return IntStream.range(0, chunks.entries().size())
        .mapToObj(index -> chunks.get(String.valueOf(index)).value())
        .collect(Collectors.joining());
  }
}
