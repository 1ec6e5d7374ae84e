package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.client.Futures;
import io.millrace.cli.CommandRun;
import io.millrace.server.Node;
import java.io.DataInputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The limits of prefixes on two brokers. Each test has a prefix of its own.
final class PrefixLimitsTest {

  @TempDir static Path dir;
  private static ManagedNode node;
  private static Node second;

  @BeforeAll
  static void start() throws Exception {
    node = new ManagedNode(dir, Map.of("auto.create.topics.enable", "true"));
    second = node.addBroker();
    node.awaitBrokers(2);
  }

  @AfterAll
  static void stop() {
    second.close();
    node.close();
  }

  private static String run(String command) {
    CommandRun run = node.run("millrace " + command);
    assertThat(run.status()).as(run.err()).isZero();
    return run.out();
  }

  private static void limit(String prefix, String limits) throws Exception {
    run("quota set prefix " + prefix + " " + limits);
    ManagedNode.await(() -> run("quota list prefix " + prefix).contains(limits));
  }

  private static NewTopic topic(String name, int partitions, int replicas, long bytes) {
    return new NewTopic(name, partitions, (short) replicas)
        .configs(Map.of("retention.bytes", "" + bytes));
  }

  private static KafkaFuture<Void> create(NewTopic topic) {
    return node.admin.createTopics(List.of(topic)).all();
  }

  private static void assertRefused(KafkaFuture<?> change, String... parts) {
    assertThatThrownBy(() -> Futures.get(change))
        .isInstanceOf(PolicyViolationException.class)
        .hasMessageContainingAll(parts);
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }

  /// @param bytes null removes the setting
  private static List<AlterConfigOp> retention(String bytes) {
    return List.of(
        new AlterConfigOp(
            new ConfigEntry("retention.bytes", bytes),
            bytes == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET));
  }

  private static KafkaFuture<Void> retain(String topic, String bytes, boolean validateOnly) {
    return node.admin
        .incrementalAlterConfigs(
            Map.of(resource(topic), retention(bytes)),
            new AlterConfigsOptions().validateOnly(validateOnly))
        .all();
  }

  private static KafkaFuture<Void> reassign(String topic, Integer... replicas) {
    return node.admin
        .alterPartitionReassignments(
            Map.of(
                new TopicPartition(topic, 0),
                Optional.of(new NewPartitionReassignment(List.of(replicas)))))
        .all();
  }

  private static AbstractResponse send(AbstractRequest request) throws Exception {
    var header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
    byte[] bytes = Utils.toArray(request.serializeWithHeader(header));
    try (var socket = new Socket("127.0.0.1", node.port)) {
      socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(bytes.length).array());
      socket.getOutputStream().write(bytes);
      var in = new DataInputStream(socket.getInputStream());
      return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
  }

  @Test
  void everyFormOfCreationIsChecked() throws Exception {
    limit("new.", "max_partitions=4 min_replicas=2");
    var validate = new CreateTopicsOptions().validateOnly(true);

    assertRefused(create(topic("new.a", 5, 2, -1)), "max_partitions=4 and uses 0", "add 5");
    assertRefused(create(new NewTopic("new.a", Map.of(0, List.of(1)))), "min_replicas=2");
    assertRefused(
        create(new NewTopic("new.a", Optional.empty(), Optional.empty())), "min_replicas=2");
    assertRefused(
        node.admin.createTopics(List.of(topic("new.a", 5, 2, -1)), validate).all(),
        "max_partitions=4");
    Futures.get(node.admin.createTopics(List.of(topic("new.a", 4, 2, -1)), validate).all());

    var results =
        node.admin
            .createTopics(
                List.of(
                    topic("new.invalid", 3, 9, -1),
                    topic("new.a", 3, 2, -1),
                    topic("new.b", 3, 2, -1),
                    topic("other", 9, 1, -1)))
            .values();
    assertThatThrownBy(() -> Futures.get(results, "new.invalid"))
        .isInstanceOf(InvalidReplicationFactorException.class);
    Futures.get(results, "new.a");
    Futures.get(results, "other");
    assertRefused(results.get("new.b"), "max_partitions=4 and uses 3");
    assertThatThrownBy(() -> Futures.get(create(topic("new.a", 3, 2, -1))))
        .isInstanceOf(TopicExistsException.class);

    Futures.get(node.admin.deleteTopics(List.of("new.a")).all());
    Futures.get(create(topic("new.b", 4, 2, -1)));
  }

  @Test
  void concurrentRequestsDoNotExceedALimitTogether() throws Exception {
    limit("race.", "max_partitions=5");
    var clients = IntStream.range(0, 4).mapToObj(_ -> Admin.create(node.connection())).toList();
    var attempts =
        IntStream.range(0, 20)
            .mapToObj(
                i -> clients.get(i % 4).createTopics(List.of(topic("race." + i, 1, 1, -1))).all())
            .toList();
    clients.forEach(Admin::close);

    assertThat(attempts).filteredOn(it -> !it.isCompletedExceptionally()).hasSize(5);
  }

  @Test
  void applyValidatesEachTopicWhoseLimitsStay(@TempDir Path files) throws Exception {
    limit("raised.", "max_partitions=1");
    limit("kept.", "max_partitions=1");
    String topic =
        "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: %s}, spec: {partitions: 2}}";
    Files.writeString(
        files.resolve("limit.yaml"),
        "{apiVersion: millrace.io/v1, kind: KafkaTopicLimit, metadata: {name: l}, spec: {prefix: raised., maxPartitions: 2}}");
    Files.writeString(files.resolve("raised.yaml"), topic.formatted("raised.a"));
    Path beyond = Files.writeString(files.resolve("kept.yaml"), topic.formatted("kept.a"));

    CommandRun refused = node.run("millrace apply --execute -f " + files);
    assertThat(refused.err())
        .contains("Topic kept.a would add 2", "nothing was changed", "this run: raised.a")
        .doesNotContain("Topic raised.a would");

    Files.delete(beyond);
    assertThat(run("apply --execute -f " + files)).contains("1 created, 1 changed");
  }

  @Test
  void automaticCreationIsChecked() throws Exception {
    limit("auto.", "max_partitions=1");

    send(new MetadataRequest.Builder(List.of("auto.a", "auto.b"), true).build());

    ManagedNode.await(() -> run("topic list").contains("auto."));
    assertThat(run("quota list prefix auto.")).contains("uses 1 partition ");
  }

  @Test
  void addedPartitionsAreChecked() throws Exception {
    limit("grow.", "max_partitions=4 max_disk_bytes=600");
    Futures.get(create(topic("grow.a", 1, 2, 100)));

    for (boolean validateOnly : List.of(true, false)) {
      var options = new CreatePartitionsOptions().validateOnly(validateOnly);
      assertRefused(
          node.admin.createPartitions(Map.of("grow.a", NewPartitions.increaseTo(4)), options).all(),
          "max_disk_bytes=600 and uses 200");
      Futures.get(
          node.admin
              .createPartitions(Map.of("grow.a", NewPartitions.increaseTo(3)), options)
              .all());
    }
    assertRefused(create(topic("grow.b", 2, 1, 0)), "max_partitions=4 and uses 3");
  }

  @Test
  void settingsAreCheckedAndOneRequestCanMoveRoom() throws Exception {
    limit("disk.", "max_disk_bytes=1000");
    assertRefused(create(new NewTopic("disk.a", 1, (short) 1)), "Set its retention.bytes");
    Futures.get(create(topic("disk.a", 1, 1, 100)));
    Futures.get(create(topic("disk.b", 2, 1, 450)));

    for (boolean validateOnly : List.of(true, false)) {
      assertRefused(retain("disk.a", "101", validateOnly), "max_disk_bytes=1000 and uses 1000");
      assertRefused(retain("disk.a", "-1", validateOnly), "no size limit");
      assertRefused(retain("disk.a", null, validateOnly), "no size limit");
    }
    var withoutRetention =
        new AlterConfigsRequest.Config(
            List.of(new AlterConfigsRequest.ConfigEntry("retention.ms", "86400000000")));
    assertThat(
            send(new AlterConfigsRequest.Builder(
                        Map.of(resource("disk.a"), withoutRetention), false)
                    .build())
                .errorCounts())
        .containsOnlyKeys(Errors.POLICY_VIOLATION);

    Futures.get(retain("disk.b", "0", true));
    assertRefused(retain("disk.a", "101", false), "uses 1000");
    Futures.get(
        node.admin
            .incrementalAlterConfigs(
                Map.of(resource("disk.a"), retention("800"), resource("disk.b"), retention("100")))
            .all());
    assertRefused(retain("disk.b", "101", false), "uses 1000");
  }

  @Test
  void aReassignmentMayMoveAndRepairButNotBreakALimit() throws Exception {
    Futures.get(
        create(
            new NewTopic("move.a", Map.of(0, List.of(1)))
                .configs(Map.of("retention.bytes", "100"))));
    limit("move.", "max_disk_bytes=100");
    assertRefused(reassign("move.a", 1, 2), "max_disk_bytes=100 and uses 100");
    Futures.get(reassign("move.a", 2));

    limit("move.", "min_replicas=2");
    ManagedNode.await(
        () -> node.admin.listPartitionReassignments().reassignments().get().isEmpty());
    Futures.get(reassign("move.a", 2, 1));
    ManagedNode.await(
        () -> node.admin.listPartitionReassignments().reassignments().get().isEmpty());
    assertRefused(reassign("move.a", 2), "min_replicas=2");
  }

  @Test
  void restoresAndWritesPassAndHealthReportsThePrefix() throws Exception {
    Futures.get(create(topic("back.trashed", 2, 2, -1)));
    Futures.get(create(topic("back.saved", 2, 1, -1)));
    node.produce("back.trashed", 0, 3, Duration.ZERO);
    limit("back.", "max_partitions=1 min_replicas=2");
    limit("kept.", "max_partitions=7");
    Path backup = dir.resolve("backup");
    run("backup create --file " + backup);
    run("topic delete back.trashed back.saved");
    run("quota delete prefix kept.");

    ManagedNode.await(
        () -> node.run("millrace trash restore back.trashed --execute").status() == 0);
    run("backup restore --file " + backup + " --execute");
    node.produce("back.saved", 0, 3, Duration.ZERO);

    assertThat(run("consume back.saved --from-beginning --exit-at-end").lines()).hasSize(3);
    assertThat(run("quota list")).contains("prefix kept. max_partitions=7");
    assertThat(run("health"))
        .contains(
            "prefix 'back.' has the limit max_partitions=1, but it uses 4; and min_replicas=2, but topic back.saved has fewer");

    run("topic delete back.saved");
    limit("back.", "max_partitions=2");
    ManagedNode.await(() -> !run("health").contains("prefix 'back.'"));
  }

  @Test
  void theCommandsChangeSingleLimitsAndRefuseBadInput() throws Exception {
    limit("cli.", "max_partitions=3 min_replicas=2");
    run("quota set prefix cli. max_disk_bytes=1TB");
    assertThat(run("quota delete prefix cli. min_replicas"))
        .isEqualToIgnoringWhitespace("deleted prefix cli. min_replicas=2");
    ManagedNode.await(() ->
        run("quota list").contains("prefix cli. max_partitions=3 max_disk_bytes=1000000000000 "));

    for (String bad :
        List.of(
            "",
            "cli.",
            "'cli.*' max_partitions=1",
            "__ max_partitions=1",
            "cli. max_partitions=-1",
            "cli. max_partitions=1.5",
            "cli. min_replicas=0",
            "cli. min_replicas=4294967298",
            "cli. max_disk_bytes=1e30",
            "cli. partitions=1")) {
      assertThat(node.run("millrace quota set prefix " + bad).status()).as(bad).isEqualTo(2);
    }
  }
}
