package io.millrace.acceptance.parity;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.parity.Observation.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Changes topics with an unconfigured admin client, and inspects the cluster. Its connections
/// bypass the proxies.
final class Operator implements AutoCloseable {
  static final String NAME = "operator";

  private final String bootstrap;
  private final int brokers;
  private final Admin admin;
  private final Admin inspector;
  private final AcknowledgedChanges changes = new AcknowledgedChanges();
  private final List<Observation> errors = new CopyOnWriteArrayList<>();

  Operator(String bootstrap, int brokers) {
    this.bootstrap = bootstrap;
    this.brokers = brokers;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    inspector = Millrace.admin(bootstrap);
  }

  void createTopics(Scenario scenario) {
    Await.untilTrue("all brokers are registered", this::isInSync);
    List<NewTopic> requests = new ArrayList<>(CoordinatorTopics.of(scenario));
    for (Scenario.Topic topic : scenario.topics()) {
      Map<Integer, List<Integer>> replicas = new HashMap<>();
      topic.replicas().forEach(it -> replicas.put(replicas.size(), it));
      var settings = Map.of("min.insync.replicas", Integer.toString(topic.minInSync()));
      requests.add(new NewTopic(topic.name(), replicas).configs(settings));
    }
    get(admin.createTopics(requests).all());
    // kafkajs resolves a pattern only once, so each broker must know the topics first.
    List<String> names = requests.stream().map(NewTopic::name).toList();
    Await.until(
        "all leaders serve",
        () -> get(inspector.listOffsets(latestOffsets(names)).all()),
        _ -> true);
  }

  /// Waits for the result, and records a failure.
  void call(AdminCall call) {
    if (!Deadline.await(() -> tryCall(call))) {
      error(call + ": too few brokers");
    }
  }

  /// @return false if the call must be repeated, because a broker that is shutting down gets no new
  ///   replicas
  private boolean tryCall(AdminCall call) throws InterruptedException {
    changes.sent(call);
    try {
      send(call).get();
      changes.acknowledged(call);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvalidReplicationFactorException) {
        return false;
      }
      error(call + ": " + e.getCause());
    }
    return true;
  }

  private KafkaFuture<Void> send(AdminCall call) {
    return switch (call) {
      case AdminCall.Create(String topic, int factor) ->
          admin.createTopics(List.of(new NewTopic(topic, 2, (short) factor))).all();
      case AdminCall.Grow(String topic, int partitions) ->
          admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all();
      case AdminCall.Configure(String topic, String key, String value) -> {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        yield admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
      }
      case AdminCall.Move(String topic, int partition, var replicas) -> {
        var target = Optional.of(new NewPartitionReassignment(replicas));
        yield admin
            .alterPartitionReassignments(Map.of(new TopicPartition(topic, partition), target))
            .all();
      }
      case AdminCall.Delete(String topic) -> admin.deleteTopics(List.of(topic)).all();
    };
  }

  /// Waits until each partition has a leader and all its replicas in sync, or records a failure.
  boolean awaitInSync() {
    boolean inSync = Deadline.await(this::isInSync);
    if (!inSync) {
      error("the replicas did not get in sync");
    }
    return inSync;
  }

  /// Fails the run unless all acknowledged changes are in effect.
  void requireChanges() {
    Await.until(
        "no acknowledged change is missing", () -> changes.missing(inspector), List::isEmpty);
  }

  private boolean isInSync() {
    return get(inspector.describeCluster().nodes()).size() == brokers
        && describe(get(inspector.listTopics(new ListTopicsOptions().listInternal(true)).names()))
            .stream()
            .flatMap(topic -> topic.partitions().stream())
            .allMatch(it -> it.leader() != null && it.isr().size() == it.replicas().size());
  }

  private Collection<TopicDescription> describe(Collection<String> topics) {
    return get(inspector.describeTopics(topics).allTopicNames()).values();
  }

  private Map<TopicPartition, OffsetSpec> latestOffsets(List<String> topics) {
    Map<TopicPartition, OffsetSpec> partitions = new HashMap<>();
    for (var topic : Await.until("topics are described", () -> describe(topics), _ -> true)) {
      topic
          .partitions()
          .forEach(it ->
              partitions.put(
                  new TopicPartition(topic.name(), it.partition()), OffsetSpec.latest()));
    }
    return partitions;
  }

  /// The committed records of these topics, without those that cannot be read in time.
  List<StoredRecord> readAll(List<String> topics) {
    Map<TopicPartition, OffsetSpec> partitions = latestOffsets(topics);
    var ends = admin.listOffsets(partitions).all();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "max.poll.records",
            Integer.MAX_VALUE);
    List<StoredRecord> records = new ArrayList<>();
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      consumer.assign(partitions.keySet());
      boolean complete =
          Deadline.await(() -> {
            consumer.poll(Duration.ofMillis(500)).forEach(it -> records.add(JavaMember.stored(it)));
            return ends.isDone()
                && ends.get().entrySet().stream()
                    .allMatch(end -> consumer.position(end.getKey()) >= end.getValue().offset());
          });
      if (!complete) {
        error("the topics could not be read to their end");
      }
    }
    return records;
  }

  void error(String message) {
    errors.add(new Observation(System.currentTimeMillis(), NAME, Kind.ERROR, message));
  }

  List<Observation> errors() {
    return errors;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
    inspector.close(Duration.ZERO);
  }
}
