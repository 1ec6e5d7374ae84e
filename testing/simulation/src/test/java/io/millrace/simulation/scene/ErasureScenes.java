package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.tier.TieredWork;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Removals that cannot be undone. Each scene searches all disks and the store for the bytes.
public final class ErasureScenes {
  private static final String SECRET = "top-secret";

  private ErasureScenes() {}

  /// Three replicas, whose journals have the records too.
  private static TrashCluster withSecrets(Map<String, String> properties) {
    var c = new TrashCluster(3, properties, Map.of("flush.messages", "1"));
    writeSecrets(c);
    assertThat(c.search(SECRET)).anyMatch(it -> it.startsWith("3:") && it.endsWith("journal"));
    return c;
  }

  private static void writeSecrets(TrashCluster c) {
    for (int i = 0; i < 10; i++) {
      c.site.produce(ORDERS, SECRET + i).maybeThrow();
      c.run(i % 2);
    }
  }

  private static void setTrash(TrashCluster c, boolean enabled) {
    c.admin.set("orders", "trash.enable", Boolean.toString(enabled)).maybeThrow();
    c.run(1);
  }

  private static void expectErased(TrashCluster c, int seconds) {
    c.run(seconds);
    assertThat(c.causes()).isEmpty();
    assertThat(c.search(SECRET)).isEmpty();
  }

  public static void aDeletionCoversABrokerThatWasDownWithDefaultTimers() {
    for (String way : List.of("before the stop", "after the stop", "cluster default")) {
      var c = withSecrets(Map.of());
      c.admin.deleteRecords(ORDERS, 4).maybeThrow();
      if (way.equals("before the stop")) {
        setTrash(c, false);
      }
      c.stop(3);
      if (way.equals("cluster default")) {
        c.admin.set(ConfigResource.Type.BROKER, "", "trash.enable", "false").maybeThrow();
        c.run(1);
      } else {
        setTrash(c, false);
      }
      var plan =
          c.site.read(ChangePlan.OPERATION, ChangeRequest.of(new Change.DeleteTopic("orders")));
      assertThat(plan.review().risks().getFirst().detail())
          .contains("Brokers [3] are down")
          .endsWith("This cannot be undone.");

      c.delete("orders");
      assertThat(c.search(SECRET)).as(way).isNotEmpty().allMatch(it -> it.startsWith("3:"));
      c.site.createTopic("orders", 1, Map.of("trash.enable", "true"));
      c.startStoppedNodes();

      expectErased(c, 2);
    }
  }

  public static void aDeletionCoversReplicasThatHaveMovedAway() {
    var c = withSecrets(Map.of());
    c.stop(3);
    c.place(ORDERS, 1);
    c.startStoppedNodes();
    assertThat(c.search(SECRET))
        .anyMatch(it -> it.startsWith("2:") && it.contains("-delete"))
        .anyMatch(it -> it.startsWith("3:") && it.contains("-stray"));

    setTrash(c, false);
    c.delete("orders");

    expectErased(c, 2);
  }

  public static void aDeletionCoversTheStoreAndItsCache() {
    var c =
        new TrashCluster(
            3,
            TieredWork.SETTINGS,
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
    writeSecrets(c);
    c.run(5);
    assertThat(read(c.site, ORDERS)).hasSize(10);
    assertThat(c.search(SECRET))
        .anyMatch(it -> it.startsWith("store:"))
        .anyMatch(it -> it.contains("cache"));
    c.stop(c.site.leader(ORDERS).id() % 3 + 1);

    setTrash(c, false);
    c.delete("orders");
    c.startStoppedNodes();

    expectErased(c, 10);
  }

  public static void aTrimCoversEarlierTrimsAndABrokerThatWasDown() {
    for (boolean enabledAgain : List.of(false, true)) {
      var c = withSecrets(QUICK);
      c.admin.deleteRecords(ORDERS, 4).maybeThrow();
      c.stop(3);
      setTrash(c, false);
      assertThat(c.causes()).containsExactly("trim");

      c.admin.deleteRecords(ORDERS, 10).maybeThrow();
      setTrash(c, enabledAgain);
      c.startStoppedNodes();

      expectErased(c, 5);
    }
  }

  /// The recipe "Erasing a key" of the manual, with its times and default timers.
  public static void aTombstoneErasesItsKeyWithoutFurtherWrites() {
    for (boolean restarts : List.of(false, true)) {
      var c =
          new TrashCluster(
              3, Map.of(), Map.of("cleanup.policy", "compact", "delete.retention.ms", "300000"));
      c.admin.set("orders", "segment.ms", "604800000").maybeThrow();
      write(c, "other", "kept");
      write(c, "customer-7", SECRET);
      c.admin.set("orders", "max.compaction.lag.ms", "10000").maybeThrow();
      write(c, "customer-7", null);

      c.run(10 + 120);
      assertThat(c.search(SECRET)).isEmpty();
      assertThat(c.site.records(ORDERS)).map(Record::offset).containsExactly(0L, 2L);

      if (restarts) {
        c.powerCycle();
      }
      c.run(300 + 10);
      assertThat(c.search("customer-7")).isEmpty();
      c.powerCycle();
      write(c, "other", "again");
      assertThat(read(c.site, ORDERS)).endsWith("3=again");
    }
  }

  private static void write(TrashCluster c, String key, String value) {
    var record =
        new SimpleRecord(
            c.clusters.world.clock().wallMs(),
            Utils.utf8(key),
            value == null ? null : Utils.utf8(value));
    c.site.produce(ORDERS, MemoryRecords.withRecords(Compression.NONE, record)).maybeThrow();
  }

  public static void aTrimLeavesTheDisksWithDefaultTimers() {
    var c = withSecrets(Map.of());
    setTrash(c, false);
    c.admin.deleteRecords(ORDERS, 10).maybeThrow();
    expectErased(c, 400);
  }

  public static void routineRetentionWithoutATrashKeepsEarlierEntries() {
    var c = new TrashCluster(3, QUICK, Map.of("retention.ms", "8000"));
    c.write(10);
    c.admin.deleteRecords(ORDERS, 4).maybeThrow();
    c.run(1);
    setTrash(c, false);
    c.run(12);

    c.expect(ORDERS, List.of());
    assertThat(c.search("v0").stream().filter(it -> it.contains("-stray"))).hasSize(3);
  }

  public static void disablingTheTrashInTheBrokersFilesKeepsEarlierDeletions() {
    var c =
        new TrashCluster(
            1,
            TieredWork.SETTINGS,
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
    writeSecrets(c);
    c.run(5);
    List<String> records = read(c.site, ORDERS);
    c.delete("orders");

    c.node(1).configure(Map.of("trash.enable", "false"));
    c.killAndRestart();
    c.run(30);

    c.restore("orders", null);
    c.expect(ORDERS, records);
  }

  public static void aPurgeOfADeletionCoversBrokersThatWereDown() {
    for (boolean sawDeletion : List.of(false, true)) {
      var c = withSecrets(Map.of());
      purgeWithoutBroker(c, sawDeletion, () -> c.delete("orders"));
      expectErased(c, 2);
    }
  }

  public static void aPurgeOfATrimCoversBrokersThatWereDown() {
    for (boolean sawTrim : List.of(false, true)) {
      var c = withSecrets(QUICK);
      purgeWithoutBroker(c, sawTrim, () -> c.admin.deleteRecords(ORDERS, 10).maybeThrow());
      expectErased(c, 15);
      assertThat(TableRegistry.MISSED_ERASURES.isEmpty(c.site.cluster.image())).isTrue();

      c.write(10);
      c.admin.deleteRecords(ORDERS, 20).maybeThrow();
      c.run(3);
      assertThat(c.search("v0")).anyMatch(it -> it.startsWith("3:") && it.contains("-stray"));
    }
  }

  public static void aPurgeOfAChangedRetentionCoversBrokersThatWereDown() {
    for (boolean sawChange : List.of(false, true)) {
      var c = withSecrets(QUICK);
      purgeWithoutBroker(
          c, sawChange, () -> c.admin.set("orders", "retention.ms", "7").maybeThrow());
      expectErased(c, 5);
    }
  }

  private static void purgeWithoutBroker(TrashCluster c, boolean sawRemoval, Runnable removal) {
    if (!sawRemoval) {
      c.stop(3);
    }
    removal.run();
    c.run(3);
    if (sawRemoval) {
      c.stop(3);
    }
    assertThatThrownBy(() -> c.purge("orders")).hasMessageContaining("Brokers [3]");
    c.purge("orders", "unknown");
    c.startStoppedNodes();
  }

  public static void aPurgeRightAfterATrimCoversTheFollowersWithDefaultTimers() {
    var c = withSecrets(Map.of());
    c.admin.deleteRecords(ORDERS, 10).maybeThrow();
    c.purge("orders");
    expectErased(c, 400);
  }
}
