package io.millrace.simulation.scene;

import static io.millrace.simulation.link.LinkedClusters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.change.Resources;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.admin.recovery.RecoveryOperations.TierRestoreRequest;
import io.millrace.metadata.config.QueueSettings;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.DiskChange;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.tier.TieredWork;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.tiering.backup.BackupSettings;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// Backups of `east` are restored into `west`. Both have the same store, unless a scene changes
/// that.
public final class BackupScenes {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final Map<String, String> TIERED =
      Map.of("remote.storage.enable", "true", "segment.ms", "1000");
  private static final Path KEYS = Path.of("/backup.keys");

  private final LinkedClusters clusters =
      new LinkedClusters(3, 1, TieredWork.SETTINGS, "east", "west");
  private final Site east = clusters.site("east");
  private final Site west = clusters.site("west");
  private final SiteAdmin source = new SiteAdmin(clusters, east);
  private final SiteAdmin target = new SiteAdmin(clusters, west);

  /// The store of the processes that start next.
  private Bucket bucket = new Bucket(_ -> {});

  private BackupScenes() {
    clusters.objectStores(_ -> bucket);
    clusters.start();
  }

  public static void groupsSkipNoRecordOfARecreatedTopic() {
    var scene = withGroups();
    scene.source.set(ConfigResource.Type.BROKER, "", "min.insync.replicas", "2").maybeThrow();
    scene
        .source
        .set(ConfigResource.Type.BROKER, "", "change.consent.required", "true")
        .maybeThrow();
    scene
        .source
        .set(ConfigResource.Type.GROUP, "workers", QueueSettings.COPY_HEADERS, "true")
        .maybeThrow();
    Backup backup = scene.backUp();

    restore(scene.west, backup, item -> !(item instanceof BackupItem.Offset));
    scene.west.produce(ORDERS, "x", "y", "z").maybeThrow();
    restore(scene.west, backup, _ -> true);

    assertThat(scene.target.settings("orders")).containsEntry("retention.ms", "-1");
    assertThat(scene.target.committed("billing")).isZero();
    assertThat(scene.target.shareStart("workers")).isZero();
    assertThat(scene.west.read(RecoveryOperations.BACKUP, new NoParameters()).contents().settings())
        .isEqualTo(backup.contents().settings())
        .anyMatch(
            it -> it.resource().equals("workers") && it.key().equals(QueueSettings.COPY_HEADERS));
  }

  public static void aRestoreAddsMissingItemsAndChangesNoOthers() {
    var scene = withGroups();
    Backup backup = scene.backUp();
    scene.source.deleteGroup("workers");
    scene.source.commit("billing", ORDERS, 3);
    scene.source.set("orders", "retention.ms", "86400000").maybeThrow();

    restore(scene.east, backup, _ -> true);

    assertThat(scene.source.shareStart("workers")).isEqualTo(1);
    assertThat(scene.source.committed("billing")).isEqualTo(3);
    assertThat(scene.source.settings("orders")).containsEntry("retention.ms", "86400000");
  }

  public static void aDefaultRetentionNeedsConsentInAClusterWithTopics() {
    var scene = withGroups();
    scene.source.set(ConfigResource.Type.BROKER, "", "log.retention.ms", "1000").maybeThrow();
    scene.west.createTopic("other", 1, Map.of());

    assertThatThrownBy(() -> restore(scene.west, scene.backUp(), _ -> true))
        .hasMessageContaining("--accept loses-records");
    assertThat(scene.west.cluster.image().topics().getTopic("orders")).isNull();
  }

  /// The first broker applies a restore. After its restart, another node is the active controller.
  public static void aRiskyDefaultIsRestoredWithConsentThroughARemoteController() {
    var c = new TrashCluster(3, Map.of("change.consent.required", "true"), Map.of());
    c.stop(1);
    c.startStoppedNodes();
    assertThatThrownBy(
            () -> c.site.apply(RecoveryOperations.RESTORE, withDefault("trash.enable", "false")))
        .hasMessageContaining("--accept weakens-guarantee");

    c.site.apply(
        RecoveryOperations.RESTORE, withDefault("trash.enable", "false", "weakens-guarantee"));

    c.run(1);
    assertThat(defaults(c.site)).containsEntry("trash.enable", "false");
  }

  public static void theSettingsOfALinkSwitchDoNotReturn() {
    var scene = withGroups();
    scene
        .source
        .set(ConfigResource.Type.BROKER, "", "rebootstrap.principals", "User:a")
        .maybeThrow();
    assertThat(scene.backUp().encode()).doesNotContain("rebootstrap");

    scene.west.apply(RecoveryOperations.RESTORE, withDefault("rebootstrap.principals", "User:a"));

    assertThat(defaults(scene.west)).doesNotContainKey("rebootstrap.principals");
  }

  public static void thePlanPointsToTheTrashOfADeletedTopic() {
    var scene = withGroups();
    Backup backup = scene.backUp();
    scene.source.deleteTopic("orders");

    var request = new RestoreRequest(backup.incarnationId(), backup.contents(), null, List.of());

    assertThat(scene.east.read(RecoveryOperations.RESTORE, request).review().risks())
        .anyMatch(it -> it.resource().equals("topic orders") && it.detail().contains("trash list"));
  }

  private static RestoreRequest withDefault(String key, String value, String... accept) {
    var setting = new BackupItem.Setting(ConfigResource.Type.BROKER, "", key, value, false);
    return new RestoreRequest("other", BackupContents.of(List.of(setting)), null, List.of(accept));
  }

  private static Map<String, String> defaults(Site site) {
    return site.cluster.image().configs().configMapForResource(Resources.CLUSTER);
  }

  public static void credentialsLeaveABrokerOnlyEncrypted() {
    var scene = new BackupScenes();
    scene.east.send(
        new AlterUserScramCredentialsRequestData()
            .setUpsertions(
                List.of(
                    new ScramCredentialUpsertion()
                        .setName("alice")
                        .setMechanism(ScramMechanism.SCRAM_SHA_256.type())
                        .setIterations(4096)
                        .setSalt(Utils.utf8("pepper"))
                        .setSaltedPassword(new byte[32]))));
    scene.source.set(ConfigResource.Type.BROKER, "", "plugin.password", "hunter2");
    assertThat(scene.backUp().contents().users()).isEmpty();
    assertThat(scene.backUp().encode())
        .contains("have no backup.key.file", "user alice")
        .doesNotContain("hunter2");
    assertThat(scene.backUp().review().requiredConsent()).containsExactly("loses-access");
    scene.east.apply(RecoveryOperations.STORE, new NoParameters());
    assertThat(scene.east.read(RecoveryOperations.STATUS, new NoParameters()).brokers().values())
        .anyMatch(it -> String.valueOf(it.failure()).contains(Backup.NO_CREDENTIALS));

    scene.restartWithKey(scene.east, "A");
    Backup backup = scene.backUp();
    assertThat(backup.review().requiredConsent()).isEmpty();
    assertThat(backup.encode()).doesNotContain("hunter2");
    assertThat(
            Utils.utf8(
                Base64.getDecoder().decode(backup.contents().users().getFirst().credential())))
        .doesNotContain("pepper");
    scene.restartWithKey(scene.west, "Q");
    assertThatThrownBy(() -> restore(scene.west, backup, _ -> true))
        .hasMessageContaining("cannot decrypt");

    scene.restartWithKey(scene.west, "A");
    restore(scene.west, backup, _ -> true);
    assertThat(scene.west.cluster.image().scram()).isEqualTo(scene.east.cluster.image().scram());
  }

  public static void aClusterWithTopicsIsBackedUpByDefault() {
    var scene = withGroups();
    scene.clusters.world.runFor(301 * SECOND);

    assertThat(scene.bucket.below("backups/").keySet())
        .singleElement()
        .asString()
        .contains(scene.backUp().incarnationId());
  }

  public static void aTakeoverNeedsConsentWhileTheOwnerRunsOrTheStoreDiffers() {
    var scene = new BackupScenes();
    scene.east.createTopic("orders", 1, TIERED);
    scene.clusters.await("a manifest", () -> !scene.bucket.below("manifests/").isEmpty());
    List<String> ids = List.of(scene.east.topicId("orders").toString());
    Backup backup = scene.backUp();
    assertThatThrownBy(() -> restore(scene.west, backup, _ -> true))
        .hasMessageContaining("without its remote records");

    assertThat(scene.consentFor(ids, null)).containsExactly("two-writers");
    scene.east.cluster.nodes().forEach(SimulatedNode::kill);
    assertThat(scene.consentFor(ids, null)).isEmpty();
    assertThat(scene.bucket.below("probes/")).isEmpty();
    assertThat(scene.consentFor(ids, 7L))
        .as("a copy of the store")
        .containsExactly("loses-records");
    scene.bucket = new Bucket(_ -> {});
    scene.restart(scene.west);
    assertThat(scene.consentFor(ids, null)).containsExactly("loses-records");
  }

  public static void aReviewMayTakeLongerThanOtherOperations() {
    var scene = new BackupScenes();
    scene.fillTiered("orders");
    List<String> ids = List.of(scene.east.topicId("orders").toString());
    scene.east.cluster.nodes().forEach(SimulatedNode::kill);
    var world = scene.clusters.world;
    long startNanos = world.nanos();
    world.at(
        startNanos + SECOND,
        () -> scene.west.cluster.nodes().getFirst().machine().pause(19 * SECOND));

    assertThat(scene.consentFor(ids, null)).isEmpty();

    assertThat(world.nanos() - startNanos)
        .isGreaterThan(OperationDispatcher.TIMEOUT_MS * 1_000_000L);
  }

  public static void aFormerOwnerRefusesWritesUntilTheTakeoverIsUndone() {
    var scene = new BackupScenes();
    scene.fillTiered("orders");
    var own = scene.bucket.below("owners/orders/").entrySet().iterator().next();
    String takeover = own.getKey().replaceFirst("[^/]+$", "0000001000-west.owner");
    scene.bucket.put(takeover, own.getValue());

    scene.consentFor(List.of(scene.east.topicId("orders").toString()), null);
    assertThat(scene.east.produce(ORDERS, "b")).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    scene.restart(scene.east);
    scene.clusters.world.runFor(3 * SECOND);
    assertThat(scene.east.produce(ORDERS, "b")).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

    scene.bucket.delete(takeover, scene.bucket.changedNanos());
    scene.clusters.world.runFor(35 * SECOND);
    assertThat(scene.east.produce(ORDERS, "b")).isEqualTo(Errors.NONE);
  }

  public static void aNewTopicUploadsNothingToABareMountPoint() {
    var scene = new BackupScenes();
    scene.fillTiered("orders");
    Bucket mounted = scene.bucket;
    scene.bucket = new Bucket(_ -> {});
    scene.restart(scene.east);

    scene.fillTiered("later");
    assertThat(scene.bucket.below("segments/")).isEmpty();

    scene.bucket = mounted;
    scene.restart(scene.east);
    scene.clusters.await("an upload", () -> !mounted.below("segments/later/").isEmpty());
  }

  private void fillTiered(String topic) {
    east.createTopic(topic, 1, TIERED);
    for (int i = 0; i < 3; i++) {
      east.produce(new TopicPartition(topic, 0), "a").maybeThrow();
      clusters.world.runFor(3 * SECOND);
    }
  }

  private static BackupScenes withGroups() {
    var scene = new BackupScenes();
    scene.east.createTopic("orders", 1, Map.of("retention.ms", "-1"));
    scene.east.produce(ORDERS, "a", "b", "c").maybeThrow();
    scene.source.commit("billing", ORDERS, 2);
    scene.source.setShareStart("workers", ORDERS, 1);
    scene
        .source
        .set(ConfigResource.Type.GROUP, "workers", "share.isolation.level", "read_committed")
        .maybeThrow();
    return scene;
  }

  private List<String> consentFor(List<String> topicIds, Long marker) {
    return west.read(
            RecoveryOperations.REVIEW_TIER_RESTORE, new TierRestoreRequest(topicIds, marker))
        .requiredConsent();
  }

  private Backup backUp() {
    return east.read(RecoveryOperations.BACKUP, new NoParameters());
  }

  private static void restore(Site site, Backup backup, Predicate<BackupItem> selected) {
    backup
        .contents()
        .filter(selected)
        .parts()
        .forEach(part ->
            site.apply(
                RecoveryOperations.RESTORE,
                new RestoreRequest(backup.incarnationId(), part, null, List.of())));
  }

  private void restartWithKey(Site site, String character) {
    SimulatedNode node = site.cluster.nodes().getFirst();
    DiskChange write = disk -> disk.replace(KEYS, Utils.utf8(character.repeat(43)));
    write.applyTo(node.machine());
    node.configure(Map.of(BackupSettings.KEY_FILE, KEYS.toString()));
    restart(site);
  }

  private void restart(Site site) {
    SimulatedNode node = site.cluster.nodes().getFirst();
    node.kill();
    node.start();
    clusters.await("a restart", node::isReady);
  }
}
