package io.millrace.simulation.scene;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Two clusters, and a link that mirrors `east` to `west`.
final class LinkPair {
  static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  static final LinkName LINK = new LinkName("dr");
  static final LinkSpec SPEC = LinkSpec.of(LINK.name(), "east", List.of());

  final LinkedClusters clusters;
  final Site east;
  final Site west;

  LinkPair(int nodes) {
    this(new LinkedClusters(2, nodes, Map.of(), "east", "west"));
  }

  LinkPair(LinkedClusters clusters) {
    this.clusters = clusters.start();
    east = clusters.site("east");
    west = clusters.site("west");
  }

  /// Creates `orders` with the value `a`, and mirrors it.
  LinkPair mirroring(Map<String, String> settings) {
    east.createTopic("orders", 1, settings);
    write(east, "a");
    west.apply(LinkOperations.CREATE, SPEC);
    awaitEqual(ORDERS);
    return this;
  }

  void write(Site site, String value) {
    write(site, ORDERS, MemoryRecords.withRecords(Compression.NONE, record(value, value)));
  }

  void write(Site site, TopicPartition partition, MemoryRecords batch) {
    clusters.await(
        "a write at " + site,
        () -> {
          Errors error = site.produce(partition, batch);
          assertThat(error).isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
          return error == Errors.NONE;
        });
  }

  SimpleRecord record(String key, String value) {
    return new SimpleRecord(
        clusters.world.clock().wallMs(), Utils.utf8(key), value == null ? null : Utils.utf8(value));
  }

  void runSeconds(int seconds) {
    clusters.world.runFor(seconds * LinkedClusters.SECOND);
  }

  LinkStatus status(Site site) {
    return site.read(LinkOperations.STATUS, new LinkQuery(null)).stream().findFirst().orElse(null);
  }

  void await(BooleanSupplier condition) {
    try {
      clusters.await("the link", condition);
    } catch (InvariantBroken e) {
      throw new AssertionError("east: " + status(east) + "\nwest: " + status(west), e);
    }
  }

  void await(Site site, LinkState state) {
    await(() ->
        status(site) instanceof LinkStatus status
            && status.state() == state
            && status.writable() == state.acceptsWrites());
  }

  /// Waits until both logs have the same bytes.
  void awaitEqual(TopicPartition partition) {
    await(() -> east.batches(partition).equals(west.batches(partition)));
  }

  void restartLeader(Site site) {
    site.leader(ORDERS).kill();
    runSeconds(1);
    clusters.start();
  }

  void restartEmpty(Site site) {
    site.leader(ORDERS)
        .beforeNextStart(disk -> {
          for (String name : disk.list(Path.of("/"))) {
            disk.deleteTree(Path.of("/", name));
          }
        });
    restartLeader(site);
  }

  void reverseTo(Site site) {
    site.apply(LinkOperations.REVERSE, LINK);
    await(site, LinkState.PRIMARY);
  }

  void failOver() {
    west.apply(LinkOperations.FAILOVER, LINK);
    await(west, LinkState.FAILED_OVER);
  }

  /// Reconnects the clusters, and waits for the complete report.
  LinkReport heal() {
    clusters.heal();
    await(() -> west.read(LinkOperations.REPORT, LINK).complete());
    return west.read(LinkOperations.REPORT, LINK);
  }

  /// Applies a change that must be refused without this consent.
  static void applyWithConsent(
      Site site, Operation<LinkName, ?> change, LinkName link, String risk) {
    assertThatThrownBy(() -> site.apply(change, link)).hasMessageContaining("--accept " + risk);
    site.apply(change, new LinkName(link.name(), List.of(risk)));
  }

  void awaitProblem(Site site, String text) {
    await(() -> status(site).problems().toString().contains(text));
  }
}
