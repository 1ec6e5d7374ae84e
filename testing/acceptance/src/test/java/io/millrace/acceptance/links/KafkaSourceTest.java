package io.millrace.acceptance.links;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Migrates from a running Apache Kafka, over TLS and SASL and with read permissions only.
/// `-Dacceptance.link.megabytes=5000` copies 5 GB.
@OnlyMillrace
class KafkaSourceTest {
  private static final int MEGABYTES = Integer.getInteger("acceptance.link.megabytes", 10);
  private static final int PARTITIONS = 4;
  private static final Duration COPY_TIMEOUT = Await.PATIENCE.plusMillis(100L * MEGABYTES);
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  @AutoClose private final NodeProcess kafka = NodeProcess.single(1);
  @AutoClose private final NodeProcess millrace = Linking.node();

  @Test
  void migratesTopicsAndLiveGroups(@TempDir Path directory) throws Exception {
    start(new Authority(directory));
    Clients source = kafka.clients();
    Clients mirror = millrace.clients();
    String orders = source.topic("orders", 2, Map.of("cleanup.policy", "compact"));
    String bulk = source.topic("bulk", PARTITIONS);
    fill(bulk);

    allow(ResourceType.TOPIC, AclOperation.DESCRIBE);
    allow(ResourceType.GROUP, AclOperation.DESCRIBE);
    Await.untilAsserted(
        "the missing permissions are named",
        () ->
            assertThat(millrace.run("link create kafka").err())
                .contains("READ", "DESCRIBE_CONFIGS"));
    allow(ResourceType.TOPIC, AclOperation.READ);
    allow(ResourceType.TOPIC, AclOperation.DESCRIBE_CONFIGS);
    millrace.awaitOutput("link create kafka", "MIRRORING");

    try (var classic = new GroupMember(source, orders, "classic");
        var consumer = new GroupMember(source, orders, "consumer")) {
      Topics.write(source, orders, "old", 20);
      Linking.execute(millrace, "create kafka");
      List<String> live = Topics.write(source, orders, "live", 20);
      classic.await(live);
      consumer.await(live);
      for (String group : List.of("classic", "consumer")) {
        Await.until(
            group + " is copied",
            COPY_TIMEOUT,
            () -> Topics.committed(mirror, group),
            Topics.committed(source, group)::equals);
      }
    }
    Await.until(
        "the lag is 0",
        COPY_TIMEOUT,
        Duration.ofMillis(Math.max(50, MEGABYTES)),
        () -> millrace.json("link status kafka"),
        it -> it.path("lag").asLong(-1) == 0);
    String added = source.topic("added", 1);
    millrace.awaitOutput("link status kafka", added);
    get(source.admin().createPartitions(Map.of(added, NewPartitions.increaseTo(3))).all());
    Topics.write(source, added, "added", 20);
    List<String> unread = new ArrayList<>(Topics.write(source, orders, "unread", 5));

    assertThat(millrace.run("link reverse kafka --execute").exitCode()).isEqualTo(1);
    assertThat(Linking.execute(millrace, "promote kafka")).contains("is STOPPED");

    Topics.awaitEqual(source, mirror, orders);
    Topics.awaitEqual(source, mirror, added);
    assertThat(checksum(millrace, bulk)).isEqualTo(checksum(kafka, bulk));
    assertThat(millrace.run("config describe topic " + orders).out())
        .containsPattern("cleanup.policy\\W+compact");
    unread.addAll(Topics.write(mirror, orders, "new", 5));
    for (String protocol : List.of("classic", "consumer")) {
      try (var member = new GroupMember(mirror, orders, protocol)) {
        assertThat(member.await(unread)).containsExactlyInAnyOrderElementsOf(unread);
      }
    }
  }

  private void start(Authority authority) {
    if (MEGABYTES > 100) {
      // Only the optimizing compiler has the intrinsics for TLS.
      kafka.jvmOptions("-XX:TieredStopAtLevel=4");
      millrace.jvmOptions("-XX:TieredStopAtLevel=4");
    }
    String secure = "127.0.0.1:" + FreePorts.chooseOne();
    String listeners = "PLAINTEXT://" + kafka.bootstrap() + ",SASL_SSL://" + secure;
    kafka
        .with("listeners", listeners + ",CONTROLLER://" + kafka.controller())
        .with("advertised.listeners", listeners)
        .with(
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL")
        .with("ssl.keystore.type", "PEM")
        .with("ssl.keystore.location", authority.renew("kafka").toString())
        .with("sasl.enabled.mechanisms", "PLAIN")
        .with("listener.name.sasl_ssl.plain.sasl.jaas.config", LOGIN + "user_link=\"secret\";")
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS")
        .formattedByKafka()
        .start(Software.KAFKA);
    millrace
        .withRemote("kafka", secure)
        .with("link.remote.kafka.security.protocol", "SASL_SSL")
        .with("link.remote.kafka.sasl.mechanism", "PLAIN")
        .with(
            "link.remote.kafka.sasl.jaas.config", LOGIN + "username=\"link\" password=\"secret\";")
        .with("link.remote.kafka.ssl.truststore.type", "PEM")
        .with("link.remote.kafka.ssl.truststore.location", authority.ca().toString())
        .serve(Software.MILLRACE);
    kafka.awaitBrokers(1);
  }

  private void allow(ResourceType type, AclOperation operation) {
    var binding =
        new AclBinding(
            new ResourcePattern(type, "*", PatternType.LITERAL),
            new AccessControlEntry("User:link", "*", operation, AclPermissionType.ALLOW));
    get(kafka.clients().admin().createAcls(List.of(binding)).all());
  }

  private void fill(String topic) {
    String value = "x".repeat(100_000);
    try (var producer = kafka.clients().producer("batch.size", 900_000)) {
      // A first write that fails on a new topic would reorder the batches behind it.
      IntStream.range(0, PARTITIONS)
          .forEach(i -> get(producer.send(new ProducerRecord<>(topic, i, "first", ""))));
      IntStream.range(0, 10 * MEGABYTES)
          .mapToObj(
              i -> producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "key-" + i, value)))
          .toList()
          .forEach(Clients::get);
    }
  }

  /// The checksum of all bytes in a topic's segments.
  private static long checksum(NodeProcess node, String topic) throws IOException {
    long bytes = 0;
    try (Stream<Path> files = Suite.walk(node.logDirs().getFirst());
        var out = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32C())) {
      for (Path file :
          files
              .filter(it -> it.toString().matches(".*/" + topic + "-\\d+/\\d+\\.log"))
              .sorted()
              .toList()) {
        bytes += Files.copy(file, out);
      }
      assertThat(bytes).isGreaterThan(MEGABYTES * 1_000_000L);
      return out.getChecksum().getValue();
    }
  }
}
