package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.virtual.Crash;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;

/// A power failure during a removal, or right after its acknowledgement, does not lose the undo.
public final class TrashPowerScenes {
  private static final Path OFFSETS_FILE =
      ReplicaPair.FOLDER.resolveSibling(".millrace_trash_offsets");

  private TrashPowerScenes() {}

  private static TrashCluster withGroup() {
    var c = new TrashCluster(1, QUICK, Map.of("max.message.bytes", "12345"));
    c.write(8);
    c.admin.commit("billing", ORDERS, 7);
    c.run(2);
    return c;
  }

  private static void restart(TrashCluster c) {
    c.powerCycle();
    c.run(2);
  }

  /// By topic id, as consumers ask.
  private static long committed(TrashCluster c) {
    var topic =
        new OffsetFetchRequestTopics()
            .setTopicId(c.site.topicId("orders"))
            .setPartitionIndexes(List.of(0));
    var group = new OffsetFetchRequestGroup().setGroupId("billing").setTopics(List.of(topic));
    var response =
        (OffsetFetchResponseData)
            c.site.send(new OffsetFetchRequestData().setGroups(List.of(group)));
    return response
        .groups()
        .getFirst()
        .topics()
        .getFirst()
        .partitions()
        .getFirst()
        .committedOffset();
  }

  public static void aGroupDeletionThatSurvivesHasItsEntry() {
    undoAfterEachCrash(c -> c.admin.deleteGroup("billing"));
  }

  public static void aResetThatSurvivesHasItsEntry() {
    undoAfterEachCrash(
        c -> c.site.send(Requests.commit("billing", c.site.topicId("orders"), 0, 2)));
  }

  /// The power fails at one of the change's disk operations, or else at its response.
  private static void undoAfterEachCrash(Consumer<TrashCluster> change) {
    var c = withGroup();
    int survived = 0;
    for (int operations = 1; operations < 25; operations += 2) {
      c.disk().faults().crashAfter(operations, Crash.POWER);
      var _ = catchThrowable(() -> change.accept(c));
      c.disk().faults().calm();
      if (c.node(1).isUp()) {
        c.node(1).powerOff();
      }
      c.startStoppedNodes();
      if (c.admin.committed("billing") != 7) {
        survived++;
        c.restore("billing", null);
      }
      assertThat(c.admin.committed("billing")).isEqualTo(7);
      if (!c.causes().isEmpty()) {
        c.purge("billing");
      }
    }
    assertThat(survived).isPositive();
  }

  public static void aRefusedDeletionLeavesNoEntry() {
    var c = withGroup();
    c.admin.heartbeats("billing", 0);
    assertThat(catchThrowable(() -> c.admin.deleteGroup("billing"))).isNotNull();
    restart(c);

    assertThat(c.causes()).isEmpty();
  }

  public static void anAcknowledgedPurgeStays() {
    var c = withGroup();
    c.admin.deleteGroup("billing");
    c.run(2);
    c.disk().faults().syncNanos(100 * LinkedClusters.MS);
    c.site.apply(TrashOperations.PURGE, new TrashOperations.Purge("billing", null, List.of()));
    restart(c);

    assertThat(c.causes()).isEmpty();
  }

  public static void anAcknowledgedTrimHasItsEntry() {
    var c = withGroup();
    var records = read(c.site, ORDERS);
    c.admin.deleteRecords(ORDERS, 6).maybeThrow();
    restart(c);

    assertThat(read(c.site, ORDERS)).hasSize(2);
    c.restore("orders", "copy");
    c.expect(COPY, records);
  }

  public static void aDeletedTopicReturnsWithItsSettingsAndOffsets() {
    var c = withGroup();
    c.admin.setShareStart("workers", ORDERS, 5);
    var records = read(c.site, ORDERS);
    var settings = c.admin.settings("orders");
    c.disk().faults().syncNanos(10 * LinkedClusters.MS);
    for (int delayMs : List.of(0, 10, 20, 40, 80, 160)) {
      c.admin.deleteTopic("orders");
      c.clusters.world.runFor(delayMs * LinkedClusters.MS);
      restart(c);

      c.restore("orders", null);
      c.expect(ORDERS, records);
      assertThat(c.admin.settings("orders")).isEqualTo(settings);
      assertThat(committed(c)).as("after %d ms", delayMs).isEqualTo(7);
      assertThat(c.admin.shareStart("workers")).as("after %d ms", delayMs).isEqualTo(5);
    }
  }

  public static void partitionsThatShareTheSyncsOfADeletionKeepTheirRecords() {
    crashAtEachStep(3, c -> c.admin.deleteTopic("orders"), _ -> {});
  }

  public static void partitionsThatAreRestoredTogetherKeepTheirRecords() {
    crashAtEachStep(19, c -> c.restore("orders", null), c -> c.delete("orders"));
  }

  /// The records are synced only in the journal. Every other round has no syncs of the whole
  /// volume. The rounds end when the change is complete before the crash.
  private static void crashAtEachStep(
      int stride, Consumer<TrashCluster> change, Consumer<TrashCluster> prepare) {
    List<TopicPartition> partitions = List.of(ORDERS, new TopicPartition("orders", 1));
    boolean crashed = true;
    for (int round = 0; crashed; round++) {
      assertThat(round).as("rounds").isLessThan(100);
      var c = new TrashCluster(1, QUICK, Map.of());
      c.disk().faults().syncsVolumeFrom(round % 2 == 0 ? 3 : Integer.MAX_VALUE);
      partitions.forEach(it -> c.site.produce(it, "order").maybeThrow());
      prepare.accept(c);

      c.disk().faults().crashAfter(1 + round * stride, Crash.POWER);
      var _ = catchThrowable(() -> change.accept(c));
      c.clusters.world.runFor(100 * LinkedClusters.MS);
      c.disk().faults().calm();
      crashed = !c.node(1).isUp();
      restart(c);

      if (!c.causes().isEmpty()) {
        c.restore("orders", null);
      }
      partitions.forEach(it -> c.expect(it, List.of("0=order")));
    }
  }

  public static void aFileThatCannotBeWrittenDoesNotBlockADeletion() {
    var c = withGroup();
    c.disk().faults().fill(Path.of(OFFSETS_FILE + ".tmp"));

    c.admin.deleteGroup("billing");

    assertThat(c.files(".millrace_trash_offsets")).allMatch(it -> c.disk().peek(it).length == 0);
    assertThat(c.causes()).containsExactly("group_deletion");
  }
}
