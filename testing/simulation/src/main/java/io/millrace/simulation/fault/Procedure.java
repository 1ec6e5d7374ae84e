package io.millrace.simulation.fault;

import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.runtime.World;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.Replicas;
import org.jspecify.annotations.Nullable;

/// The steps of an incident, in order. Each method adds a step, and [#proceed] starts them.
final class Procedure {
  private interface Route {
    void send(ApiKeys api, ApiMessage request, Consumer<@Nullable ApiMessage> onResponse);
  }

  private final Incident incident;
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private final ClusterClient client;

  Procedure(Incident incident, String name) {
    this.incident = incident;
    World machine = incident.world.node(SimulatedCluster.CLIENTS);
    this.client =
        new ClusterClient(machine, machine.loops().getFirst(), name, incident.cluster.bootstrap());
  }

  void proceed() {
    if (!steps.isEmpty()) {
      incident.after(0, steps.remove());
    }
  }

  void run(Runnable action) {
    steps.add(() -> {
      action.run();
      proceed();
    });
  }

  void await(String description, BooleanSupplier condition) {
    steps.add(() -> incident.await(description, condition, this::proceed));
  }

  void pause(int minSeconds, int maxSeconds) {
    long nanos =
        incident.random.nextLong(minSeconds * Incident.SECOND, maxSeconds * Incident.SECOND);
    steps.add(() -> incident.after(nanos, this::proceed));
  }

  /// Repeats a request until its response is accepted.
  void request(Supplier<ApiMessage> request, Predicate<ApiMessage> accept) {
    steps.add(() -> client.loop().execute(() -> send(client::toAny, request.get(), accept)));
  }

  /// As [#request], to the coordinator of a group.
  void requestCoordinator(
      String group, Supplier<ApiMessage> request, Predicate<ApiMessage> accept) {
    Route route =
        (api, message, then) ->
            new CoordinatorLink(client, group).send(api, message, 10 * Incident.SECOND, then);
    steps.add(() -> client.loop().execute(() -> send(route, request.get(), accept)));
  }

  private void send(Route route, ApiMessage request, Predicate<ApiMessage> accept) {
    route.send(
        ApiKeys.forId(request.apiKey()),
        request,
        response -> {
          if (response != null && accept.test(response)) {
            proceed();
          } else {
            client.later(() -> send(route, request, accept));
          }
        });
  }

  /// Repeats a request until all nodes have applied it.
  void change(Supplier<ApiMessage> request, Predicate<MetadataImage> applied) {
    request(
        request,
        _ ->
            incident.cluster.nodes().stream()
                .allMatch(node ->
                    node.assembly() instanceof NodeAssembly assembly
                        && assembly.image() instanceof MetadataImage image
                        && applied.test(image)));
  }

  void create(String topic, int partitions) {
    change(
        () -> AdminRequests.create(topic, partitions, incident.context.scenario().replicas()),
        image -> image.topics().getTopic(topic) != null);
  }

  void configure(String topic, Map<String, String> settings) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    change(
        () -> AdminRequests.set(resource, settings),
        image ->
            image
                .configs()
                .configMapForResource(resource)
                .entrySet()
                .containsAll(settings.entrySet()));
  }

  void reassign(String topic, int partition, List<Integer> replicas) {
    change(
        () -> AdminRequests.reassign(topic, partition, replicas),
        image ->
            replicas.equals(
                Replicas.toList(
                    Requests.present(image.topics().getTopic(topic).partitions().get(partition))
                        .replicas)));
  }

  /// Resumes retention and compaction.
  void confirmRestore() {
    change(
        () -> {
          int restores = MetadataRestores.count(Requests.present(incident.cluster.image()));
          return AdminRequests.set(
              new ConfigResource(ConfigResource.Type.BROKER, ""),
              Map.of(MetadataRestores.CONFIRMED, Integer.toString(restores)));
        },
        image -> !MetadataRestores.isUnconfirmed(image));
  }

  /// Shuts nodes down cleanly, until [SimulatedNode#release].
  void stop(List<SimulatedNode> nodes) {
    run(() ->
        nodes.forEach(node -> {
          node.hold();
          node.stop();
        }));
    await("a shutdown", () -> nodes.stream().noneMatch(SimulatedNode::isUp));
  }

  /// Starts all stopped nodes, and waits until all replicas are in sync.
  void startAll() {
    run(() -> incident.cluster.nodes().forEach(SimulatedNode::release));
    await("recovery", incident.cluster::isWhole);
  }
}
