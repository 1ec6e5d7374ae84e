package io.millrace.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionersTest {

  private static final Node BROKER = new Node(1, "localhost", 9092);
  private static final Node[] REPLICAS = {BROKER};

  @TempDir Path folder;

  private static Cluster cluster(String topic, int partitions, Set<Integer> leaderless) {
    List<PartitionInfo> all = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      Node leader = leaderless.contains(i) ? null : BROKER;
      all.add(new PartitionInfo(topic, i, leader, REPLICAS, REPLICAS));
    }
    return new Cluster("c", List.of(BROKER), all, Set.of(), Set.of());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static int send(
      LoadAwarePartitioner by, Cluster cluster, @Nullable String key, int valueBytes) {
    String topic = cluster.topics().iterator().next();
    byte[] keyBytes = key == null ? null : bytes(key);
    return by.partition(topic, key, keyBytes, null, new byte[valueBytes], cluster);
  }

  private PinnedKeysPartitioner pinned(String... lines) throws IOException {
    Path file = folder.resolve("placement.properties");
    Files.write(file, List.of(lines));
    PinnedKeysPartitioner partitioner = new PinnedKeysPartitioner();
    partitioner.configure(Map.of(PinnedKeysPartitioner.FILE, file.toString()));
    return partitioner;
  }

  @Test
  void anyKeyGoesWhereTheJavaClientPutsIt() {
    Random random = new Random(1);
    for (int length = 0; length < 200; length++) {
      byte[] key = new byte[length];
      random.nextBytes(key);
      assertThat(KeyHash.partition(key, 997)).isEqualTo(Utils.toPositive(Utils.murmur2(key)) % 997);
    }
  }

  @Test
  void aPinnedKeyGoesWholeToItsPlaceInEachTopicOfTheFile() throws IOException {
    PinnedKeysPartitioner partitioner =
        pinned("# comment", "topics=flights, airports", "key.DFW=0", "key.a%2Fb%3D%20=4");
    Cluster flights = cluster("flights", 6, Set.of());
    int usual = KeyHash.partition(bytes("DFW"), 6);

    assertThat(usual).isNotZero();
    assertThat(send(partitioner, flights, "DFW", 10)).isZero();
    assertThat(send(partitioner, flights, "a/b= ", 10)).isEqualTo(4);
    assertThat(send(partitioner, cluster("airports", 6, Set.of()), "DFW", 10)).isZero();
    assertThat(send(partitioner, cluster("other", 6, Set.of()), "DFW", 10)).isEqualTo(usual);
    assertThat(send(partitioner, flights, "LAS", 10)).isEqualTo(KeyHash.partition(bytes("LAS"), 6));
  }

  @Test
  void aPlaceThatTheTopicDoesNotHaveIsNone() throws IOException {
    PinnedKeysPartitioner partitioner = pinned("topics=flights", "key.DFW=5");

    assertThat(send(partitioner, cluster("flights", 3, Set.of()), "DFW", 10))
        .isEqualTo(KeyHash.partition(bytes("DFW"), 3));
  }

  @Test
  void aFileThatWindowsHasSavedIsRead() throws IOException {
    PinnedKeysPartitioner partitioner =
        pinned("\ufeff# comment\r", "topics=flights\r", "key.DFW=0\r");

    assertThat(send(partitioner, cluster("flights", 6, Set.of()), "DFW", 10)).isZero();
  }

  @Test
  void aWrongFileIsToldWhenTheProducerIsMade() {
    assertThatThrownBy(() -> new PinnedKeysPartitioner().configure(Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("millrace.placement.file");
    assertThatThrownBy(
            () -> new PinnedKeysPartitioner().configure(Map.of(PinnedKeysPartitioner.FILE, "/no")))
        .hasMessageContaining("/no");
    assertThatThrownBy(() -> pinned("topics=t", "key.DFW=x")).hasMessageContaining("key.DFW=x");
    assertThatThrownBy(() -> pinned("topics=t", "key.DFW=-1")).hasMessageContaining("key.DFW=-1");
    assertThatThrownBy(() -> pinned("topics=t", "key.%4=1")).hasMessageContaining("hex");
    assertThatThrownBy(() -> pinned("topics=t", "DFW=1")).hasMessageContaining("DFW");
    assertThatThrownBy(() -> pinned("key.DFW=1")).hasMessageContaining("topics=");
  }

  @Test
  void aSaltedKeyIsSpreadThoughItAlternatesWithAnotherAndTheOthersStay() {
    SaltedKeysPartitioner partitioner = new SaltedKeysPartitioner();
    partitioner.configure(Map.of(SaltedKeys.KEYS, "DFW,a%2Cb"));
    Cluster flights = cluster("flights", 6, Set.of());
    int own = KeyHash.partition(bytes("DFW"), 6);
    Set<Integer> seen = new TreeSet<>();
    Set<Integer> others = new TreeSet<>();
    for (int i = 0; i < 100; i++) {
      seen.add(send(partitioner, flights, "DFW", 10));
      send(partitioner, flights, "a,b", 10);
      others.add(send(partitioner, flights, "LAS", 10));
    }

    assertThat(seen).containsExactlyInAnyOrder(own, (own + 3) % 6);
    assertThat(others).containsExactly(KeyHash.partition(bytes("LAS"), 6));
    assertThatThrownBy(() ->
            partitioner.configure(Map.of(SaltedKeys.KEYS, "DFW", SaltedKeys.PARTITIONS, "one")))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void recordsWithoutAKeyFillWhatBusyKeysLeaveEmpty() {
    LoadAwarePartitioner partitioner = new LoadAwarePartitioner();
    Cluster cluster = cluster("t", 4, Set.of());
    long[] sent = new long[4];
    for (int i = 0; i < 10_000; i++) {
      sent[send(partitioner, cluster, "busy", 1_000)] += 1_000;
      for (int j = 0; j < 3; j++) {
        sent[send(partitioner, cluster, null, 1_000)] += 1_000;
      }
    }

    for (long each : sent) {
      assertThat(each / 40_000_000.0).isBetween(0.24, 0.26);
    }
  }

  @Test
  void recordsWithoutAKeyAvoidAPartitionWithoutALeader() {
    LoadAwarePartitioner partitioner = new LoadAwarePartitioner();
    Cluster cluster = cluster("t", 3, Set.of(1));
    Set<Integer> seen = new TreeSet<>();
    for (int i = 0; i < 1_000; i++) {
      seen.add(send(partitioner, cluster, null, 1_000));
    }

    assertThat(seen).containsExactly(0, 2);
  }
}
