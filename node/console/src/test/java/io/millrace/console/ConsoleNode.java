package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.NodeClients;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.records.HandWrittenCall;
import io.millrace.console.records.RecordSettings;
import io.millrace.server.Node;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// A node with an audit log, and the calls of its console. JSON is written with single quotes.
final class ConsoleNode implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  final Node node;
  final NodeClients clients;
  final Routes routes;

  /// With the client id of the command line.
  final Admin admin;

  Visitor visitor = visitor(_ -> true);

  ConsoleNode(Path dir) throws Exception {
    node =
        TestNodes.start(
            dir.resolve("data"),
            Map.of(
                "audit.log.file",
                dir.resolve("audit").toString(),
                "transaction.state.log.num.partitions",
                "1"),
            List.of());
    clients = new NodeClients(node.view());
    routes = WebConsole.routes(node.view(), clients, RecordSettings.of(Map.of()), "1", "none");
    Map<String, Object> config = clients.connection();
    config.put("client.id", "millrace-cli");
    admin = Admin.create(config);
  }

  static Visitor visitor(Predicate<AclOperation> may) {
    return new Visitor(
        new KafkaPrincipal("User", "alice"),
        InetAddress.getLoopbackAddress(),
        false,
        (_, _, operation, _, _) -> may.test(operation));
  }

  void createTopic(String name, int partitions) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
    await(() -> node.view().image().topics().getTopic(name) != null);
  }

  void send(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
    try (var producer = clients.producer(Map.of())) {
      for (var sent : records.stream().map(producer::send).toList()) {
        sent.get();
      }
    }
  }

  HandWrittenCall call(String route, String... parameters) throws Exception {
    return HandWrittenCall.by(visitor, parameters).answeredBy(routes.handler(true, route));
  }

  JsonNode get(String route, String... parameters) throws Exception {
    return call(route, parameters).lines.getFirst();
  }

  PlannedChange plan(String kind, String json) throws Exception {
    return routes.planner(kind).plan(visitor, JSON.readTree(json.replace('\'', '"')));
  }

  String apply(String kind, String json) throws Exception {
    PlannedChange change = plan(kind, json);
    assertThat(change.plan().blocked()).isNull();
    return change.work().run((_, _) -> {}).done();
  }

  static void await(Callable<Boolean> condition) {
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          while (!condition.call() && !Thread.interrupted()) {
            LockSupport.parkNanos(20_000_000);
          }
        });
  }

  @Override
  public void close() {
    admin.close();
    clients.close();
    node.close();
  }
}
