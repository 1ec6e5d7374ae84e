package io.millrace.acceptance.power;

import static io.millrace.acceptance.harness.LoopDisk.FileSystem.EXT4;
import static io.millrace.acceptance.harness.LoopDisk.FileSystem.XFS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.CutsPower;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.year.Applications;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A single node loses power under load, while it compacts, tiers or mirrors. Slow calls prolong
/// each step, so that the cut comes before the next one.
@CutsPower
@OnlyMillrace
class BackgroundWorkTest {
  private static final Duration DELAY = Duration.ofMillis(40);

  /// The cleaner renames its files to `.cleaned` and to `.swap`, and then replaces the segments.
  @ParameterizedTest
  @EnumSource
  void aCutDuringCompactionLosesNothing(FileSystem type) throws IOException {
    try (var cluster = new MachineCluster(type)) {
      cluster.withSlow("rename", DELAY).start().awaitHealthy();
      try (var workload = new Workload(cluster, "segment.ms=1000", "min.cleanable.dirty.ratio=0")) {
        for (String suffix : List.of(".log.cleaned", ".log.swap")) {
          cutWhen(
              cluster,
              workload,
              "a " + suffix + " file exists",
              () -> cluster.files().anyMatch(it -> it.toString().endsWith(suffix)));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCutDuringTieringLosesNothing(FileSystem type) throws Exception {
    try (var cluster = new MachineCluster(type)) {
      Path store = Files.createDirectory(cluster.directory().resolve("store"));
      cluster
          .with("tier.store", store.toUri())
          .with("rlmm.config.remote.log.metadata.topic.num.partitions", 1)
          .with("remote.log.manager.task.interval.ms", 100);
      cluster.withSlow("sync", DELAY).start().awaitHealthy();
      try (var workload =
          new Workload(
              cluster,
              "segment.ms=1000",
              "remote.storage.enable=true",
              "local.retention.bytes=1")) {
        var orders = new TopicPartition(Applications.ORDERS, 0);
        cutWhenGrown(
            cluster,
            workload,
            "the local start offset",
            () -> cluster.clients().offset(orders, OffsetSpec.earliestLocal()));
        cutWhenGrown(
            cluster,
            workload,
            "the number of objects",
            () -> Suite.walk(store.resolve("segments")).filter(Files::isRegularFile).count());
      }
    }
  }

  /// The mirror returns first, so it cannot fetch again what its consumers have seen.
  @Test
  void aCutOfBothClustersOfALinkLosesNothing() {
    try (var source = new MachineCluster(EXT4);
        var mirror = new MachineCluster(XFS)) {
      source.start();
      mirror
          .with("link.sync.interval.ms", 200)
          .node(1)
          .withRemote("peer", source.node(1).bootstrap());
      mirror.start().awaitHealthy();
      source.awaitHealthy();
      try (var workload = new Workload(source)) {
        Linking.execute(mirror, "create peer --topics " + String.join(",", Applications.TOPICS));
        Await.until(
            "the link mirrors",
            () -> ends(mirror.clients()),
            it -> it.size() == ends(source.clients()).size() && !it.containsValue(0L));
        workload.saturate();
        var seen = ends(mirror.clients());

        mirror.cutPower();
        source.cutPower();

        mirror.start().node(1).awaitReady();
        assertThat(ends(mirror.clients()))
            .hasSameSizeAs(seen)
            .allSatisfy((it, end) -> assertThat(end).isGreaterThanOrEqualTo(seen.get(it)));
        source.start().awaitHealthy();
        workload.check();
        Await.until(
            "the mirror catches up", () -> ends(mirror.clients()), ends(source.clients())::equals);
        workload.compare(mirror.clients());
        mirror.awaitHealthy();
      }
    }
  }

  private static Map<TopicPartition, Long> ends(Clients clients) {
    Map<TopicPartition, Long> ends = new HashMap<>();
    Applications.TOPICS.forEach(
        it -> ends.putAll(Workload.endOffsets(clients, it, "read_committed")));
    return ends;
  }

  private static void cutWhenGrown(
      MachineCluster cluster, Workload workload, String name, Callable<Long> figure)
      throws Exception {
    workload.saturate();
    long before = figure.call();
    cutWhen(cluster, workload, name + " grows", () -> figure.call() > before);
  }

  private static void cutWhen(
      MachineCluster cluster, Workload workload, String moment, Callable<Boolean> condition) {
    workload.saturate();
    Await.untilTrue(moment, condition);
    cluster.cutPower();
    cluster.start().awaitHealthy();
    workload.check();
  }
}
