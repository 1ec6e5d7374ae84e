package io.millrace.simulation.coordinator;

import static io.millrace.simulation.coordinator.CoordinatorCluster.OFFSETS;
import static io.millrace.simulation.coordinator.CoordinatorCluster.TRANSACTIONS;
import static io.millrace.simulation.coordinator.CoordinatorCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.report.UnreadableShard;
import io.millrace.log.format.BatchHeader;
import io.millrace.log.format.LogFiles;
import io.millrace.simulation.cluster.SimulatedNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;

/// A batch of a coordinator's log that cannot be read, between two that can.
public final class UnreadableScenes {
  private static final int MAGIC_AT = 16;
  private static final int CRC_AT = 17;
  private static final int ATTRIBUTES_AT = 21;

  /// The length of the group's name in the first record.
  private static final int NAME_LENGTH_AT = 69;

  private enum Defect {
    MAGIC,
    CHECKSUM,
    COMPRESSION,
    KEY
  }

  private UnreadableScenes() {}

  /// Otherwise the journal's replay would repair the last batches before recovery reads them.
  private static final Map<String, String> NO_JOURNAL = Map.of("log.journal.bytes", "0");

  private static CoordinatorCluster filled(int nodes) {
    return filled(nodes, Map.of());
  }

  private static CoordinatorCluster filled(int nodes, Map<String, String> settings) {
    var cluster = new CoordinatorCluster(nodes, settings);
    cluster.commit("a", 1);
    cluster.commit("a", 2);
    cluster.commit("b", 3);
    cluster.pass(1);
    return cluster;
  }

  private static Path segment(SimulatedNode node, TopicPartition log) {
    return LogFiles.file(replica(node, log).hosted().log().dir(), 0, LogFiles.LOG);
  }

  private static void damageSecondBatch(SimulatedNode node, TopicPartition log, Defect defect)
      throws IOException {
    byte[] before = node.machine().disk().peek(segment(node, log));
    ByteBuffer after = ByteBuffer.wrap(before.clone());
    int at = BatchHeader.sizeInBytes(after, 0);
    switch (defect) {
      case MAGIC -> after.put(at + MAGIC_AT, (byte) 18);
      case COMPRESSION -> after.put(at + ATTRIBUTES_AT + 1, (byte) 1);
      case CHECKSUM, KEY -> after.put(at + NAME_LENGTH_AT, (byte) 1);
    }
    if (defect != Defect.CHECKSUM) {
      var crc = new CRC32C();
      crc.update(
          after.array(), at + ATTRIBUTES_AT, BatchHeader.sizeInBytes(after, at) - ATTRIBUTES_AT);
      after.putInt(at + CRC_AT, (int) crc.getValue());
    }
    BitSet changed = BitSet.valueOf(before);
    changed.xor(BitSet.valueOf(after));
    for (int bit : changed.stream().toArray()) {
      node.machine().disk().flipBit(segment(node, log), bit);
    }
  }

  public static void aBatchIsRepairedFromAReplica() throws IOException {
    for (Defect defect : Defect.values()) {
      var cluster = filled(3);
      SimulatedNode first = cluster.leader(OFFSETS);
      byte[] intact = first.machine().disk().peek(segment(first, OFFSETS));
      cluster.restart(first);
      damageSecondBatch(first, OFFSETS, defect);
      cluster.restart(cluster.leader(OFFSETS));

      assertThat(cluster.leader(OFFSETS)).isSameAs(first);
      assertThat(cluster.committed("a")).as("%s", defect).isEqualTo("2");
      assertThat(cluster.committed("b")).isEqualTo("3");
      assertThat(first.machine().disk().peek(segment(first, OFFSETS))).isEqualTo(intact);
      assertThat(cluster.problems(ProblemKind.COORDINATOR_UNREADABLE)).isEmpty();
    }
  }

  public static void aTransactionIsRepairedFromTheOnlyReadableCopy() throws IOException {
    for (int damaged = 0; damaged < 2; damaged++) {
      var cluster = filled(3);
      SimulatedNode first = cluster.leader(TRANSACTIONS);
      cluster.call(first, cluster.beginTransaction("id"));
      byte[] intact = first.machine().disk().peek(segment(first, TRANSACTIONS));
      cluster.restart(first);
      damageSecondBatch(first, TRANSACTIONS, Defect.COMPRESSION);
      damageSecondBatch(cluster.others(first).get(damaged), TRANSACTIONS, Defect.COMPRESSION);
      cluster.restart(cluster.leader(TRANSACTIONS));
      cluster.pass(15);

      assertThat(cluster.leader(TRANSACTIONS)).isSameAs(first);
      assertThat(cluster.transactionState("id")).isEqualTo("CompleteCommit");
      assertThat(first.machine().disk().peek(segment(first, TRANSACTIONS))).startsWith(intact);
    }
  }

  public static void theRemedyRemovesDamageThatRecoveryFound() throws IOException {
    var cluster = filled(1, NO_JOURNAL);
    SimulatedNode node = cluster.leader(OFFSETS);
    // After a kill, recovery reads only headers.
    damageSecondBatch(node, OFFSETS, Defect.MAGIC);
    node.kill();
    node.start();
    cluster.pass(30);
    assertThat(replica(cluster.leader(OFFSETS), OFFSETS).hosted().log().damage()).isNotEmpty();
    assertThat(cluster.problems(ProblemKind.COORDINATOR_UNREADABLE)).hasSize(1);

    for (String skipped : List.of(OFFSETS + "@1", "")) {
      node.configure(Map.of(UnreadableShard.SKIP_SETTING, skipped));
      cluster.restart(node);
      cluster.pass(30);
      assertThat(cluster.committed("a")).isEqualTo("1");
      assertThat(cluster.committed("b")).isEqualTo("3");
      cluster.commit("c", 4);
    }
  }

  public static void healthNamesARemedyForTheOnlyCopy() throws IOException {
    for (Defect defect : Defect.values()) {
      applyRemedy(filled(1), defect);
    }
  }

  public static void healthNamesARemedyIfNoCopyIsReadable() throws IOException {
    for (Defect defect : List.of(Defect.CHECKSUM, Defect.COMPRESSION, Defect.KEY)) {
      applyRemedy(filled(3), defect);
    }
  }

  public static void theRemedyWorksIfEveryCopyHasAnInvalidHeader() throws IOException {
    var cluster = filled(3);
    applyRemedy(cluster, Defect.MAGIC);
    checkAfterRestarts(cluster);
  }

  public static void theRemedyWorksIfRecoveryFindsEveryCopyDamaged() throws IOException {
    var cluster = filled(3, NO_JOURNAL);
    for (SimulatedNode node : cluster.nodes()) {
      damageSecondBatch(node, OFFSETS, Defect.MAGIC);
      node.kill();
    }
    cluster.nodes().forEach(SimulatedNode::start);
    followAdvice(cluster, Defect.MAGIC);
    checkAfterRestarts(cluster);
  }

  private static void checkAfterRestarts(CoordinatorCluster cluster) {
    for (SimulatedNode node : cluster.nodes()) {
      cluster.restart(node);
      assertThat(replica(node, OFFSETS).hosted().log().damage()).isEmpty();
      assertThat(cluster.committed("a")).isEqualTo("4");
      assertThat(cluster.committed("b")).isEqualTo("3");
      cluster.commit("c", node.id());
    }
    assertThat(cluster.problems(ProblemKind.COMMITTED_TRUNCATED)).isEmpty();
  }

  private static void applyRemedy(CoordinatorCluster cluster, Defect defect) throws IOException {
    for (SimulatedNode node : cluster.nodes()) {
      damageSecondBatch(node, OFFSETS, defect);
    }
    cluster.restart(cluster.leader(OFFSETS));
    followAdvice(cluster, defect);
  }

  private static void followAdvice(CoordinatorCluster cluster, Defect defect) {
    cluster.pass(40);
    assertThat(cluster.committed("a")).as("%s", defect).isEqualTo("COORDINATOR_LOAD_IN_PROGRESS");
    String entry = OFFSETS + "@1";
    assertThat(cluster.problems(ProblemKind.COORDINATOR_UNREADABLE))
        .singleElement()
        .matches(it -> it.remedy().endsWith(UnreadableShard.SKIP_SETTING + "=" + entry));

    for (SimulatedNode node : cluster.nodes()) {
      node.configure(Map.of(UnreadableShard.SKIP_SETTING, entry));
      cluster.restart(node);
    }
    cluster.pass(15);
    assertThat(cluster.committed("a")).as("%s", defect).isEqualTo("1");
    assertThat(cluster.committed("b")).isEqualTo("3");
    cluster.commit("a", 4);
    assertThat(cluster.problems(ProblemKind.COORDINATOR_UNREADABLE)).isEmpty();
  }
}
