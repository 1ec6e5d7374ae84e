package io.millrace.tiering.backup;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Resources;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.ItemState;
import io.millrace.admin.recovery.RecoveryOperations.RestorePlan;
import io.millrace.admin.recovery.RecoveryOperations.RestoreRequest;
import io.millrace.admin.text.Secrets;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.metadata.limit.PrefixLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.controller.RestoredUsers;
import org.apache.kafka.image.ClientQuotaImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Compares a backup with a cluster. Pure.
final class RestorePlanner {
  private final MetadataImage image;
  private final BackupSecrets secrets;
  private final Function<Change, Review> review;
  private final Set<BackupItem.Acl> acls;
  private final Map<String, Long> offsets = new HashMap<>();

  /// @param committed the cluster's offsets of the backup's groups
  RestorePlanner(
      MetadataImage image,
      BackupSecrets secrets,
      Function<Change, Review> review,
      List<BackupItem.Offset> committed) {
    this.image = image;
    this.secrets = secrets;
    this.review = review;
    this.acls = new HashSet<>(BackupItem.Acl.all(image));
    committed.forEach(it -> offsets.put(it.describe(), it.offset()));
  }

  RestorePlan plan(RestoreRequest request, boolean hasAuthorizer) {
    boolean inUse =
        ClusterIncarnation.of(image).toString().equals(request.incarnationId())
            || Backups.hasUserTopics(image);
    List<BackupItem> absent = new ArrayList<>();
    List<String> different = new ArrayList<>();
    for (BackupItem item : request.contents().items()) {
      if (item instanceof BackupItem.Setting setting && ImageBackup.isTemporary(setting.key())) {
        // The backups of release 0.7 may have them.
        continue;
      }
      switch (!inUse && raisesMinIsr(item) ? ItemState.MISSING : stateOf(item)) {
        case MISSING ->
            absent.add(
                item instanceof BackupItem.Topic topic
                        && request.replicationFactor() instanceof Integer replicas
                    ? new BackupItem.Topic(
                        topic.name(), topic.id(), topic.partitions(), replicas, topic.settings())
                    : item);
        case DIFFERENT -> different.add(item.describe());
        case EQUAL -> {}
      }
    }
    var missing = BackupContents.of(absent);
    var own = new Review(refusals(missing, hasAuthorizer), risks(missing, inUse));
    return new RestorePlan(
        missing,
        different,
        own.and(inUse ? reviewDefaults(missing) : Review.SAFE).and(reviewDeleted(missing)));
  }

  /// The controller gives every new cluster a value, so this default is never absent.
  private boolean raisesMinIsr(BackupItem item) {
    String key = TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;
    return item instanceof BackupItem.Setting setting
        && setting.isBrokerDefault()
        && setting.key().equals(key)
        && setting.value().matches("\\d{1,9}")
        && image.configs().configMapForResource(new ConfigResource(setting.type(), "")).get(key)
            instanceof String current
        && Integer.parseInt(current.strip()) < Integer.parseInt(setting.value());
  }

  private ItemState stateOf(BackupItem item) {
    return switch (item) {
      case BackupItem.User user -> {
        var mechanism = ScramMechanism.fromMechanismName(user.mechanism());
        yield ItemState.of(
            image.scram().mechanisms().getOrDefault(mechanism, Map.of()).get(user.name()),
            it ->
                Arrays.equals(
                    RestoredUsers.encode(it.toRecord(user.name(), mechanism)),
                    secrets.credential(user).orElse(null)));
      }
      case BackupItem.Revocation revocation ->
          revocation.table().contains(image, revocation.id()) ? ItemState.EQUAL : ItemState.MISSING;
      case BackupItem.Acl acl -> acls.contains(acl) ? ItemState.EQUAL : ItemState.MISSING;
      case BackupItem.Quota quota ->
          ItemState.of(
              image
                  .clientQuotas()
                  .entities()
                  .getOrDefault(quota.quotaEntity(), ClientQuotaImage.EMPTY)
                  .quotas()
                  .get(quota.key()),
              it -> it == quota.value());
      case BackupItem.Limit limit ->
          ItemState.compare(
              limit,
              PrefixLimit.TABLE.get(image, limit.prefix()) instanceof PrefixLimit it
                  ? BackupItem.Limit.of(limit.prefix(), it)
                  : null);
      // A comparison with plain text would let a caller guess a secret.
      case BackupItem.Setting setting ->
          ItemState.of(
              image
                  .configs()
                  .configMapForResource(new ConfigResource(setting.type(), setting.resource()))
                  .get(setting.key()),
              it ->
                  (setting.encrypted() || !Secrets.has(setting.key()))
                      && secrets.value(setting).equals(Optional.of(it)));
      case BackupItem.Topic topic ->
          ItemState.compare(
              topic,
              image.topics().getTopic(topic.name()) instanceof TopicImage it
                  ? ImageBackup.topic(image, it)
                  : null);
      case BackupItem.Offset offset ->
          ItemState.of(offsets.get(offset.describe()), it -> it == offset.offset());
    };
  }

  private List<String> refusals(BackupContents missing, boolean hasAuthorizer) {
    List<String> refusals = new ArrayList<>();
    if (!secrets.unreadable(missing).isEmpty()) {
      refusals.add(
          "The brokers cannot decrypt the backup's credentials. Add its key to "
              + BackupSettings.KEY_FILE
              + " and restart them, or use --skip users,settings.");
    }
    if (!hasAuthorizer && !missing.acls().isEmpty()) {
      refusals.add(
          "The backup has ACLs, but this cluster has no authorizer. Set authorizer.class.name, or use --skip acls.");
    }
    if (missing.topics().stream()
        .anyMatch(it ->
            ImageBackup.isInternal(it.name()) || it.settings().containsKey(TopicOrigin.KEY))) {
      refusals.add("A backup cannot contain internal topics or " + TopicOrigin.KEY + ".");
    }
    int brokers = image.cluster().brokers().size();
    if (missing.topics().stream().anyMatch(it -> it.replicas() > brokers)) {
      refusals.add(
          "Some topics have more replicas than this cluster has brokers. Add brokers, or use --replication-factor "
              + brokers
              + ".");
    }
    return refusals;
  }

  private List<Risk> risks(BackupContents missing, boolean inUse) {
    List<Risk> risks = new ArrayList<>();

    if (inUse && !(missing.acls().isEmpty() && missing.users().isEmpty())) {
      risks.add(
          Risk.of(
              Risk.Kind.EXPOSES_DATA,
              "cluster",
              "The cluster is in use, and gets users or ACLs that may have been removed on purpose."));
    }
    for (BackupItem.Setting setting : missing.settings()) {
      if (inUse && setting.isBrokerDefault() && isCleanup(setting)) {
        risks.add(
            Risk.of(
                Risk.Kind.LOSES_RECORDS,
                "cluster",
                "The default "
                    + setting.key()
                    + " also applies to the topics that the cluster already has."));
      }
    }
    for (BackupItem.Topic topic : missing.topics()) {
      if (topic.isTiered()) {
        risks.add(
            Risk.of(
                Risk.Kind.LOSES_RECORDS,
                topic.describe(),
                "It would be created without its remote records. Name the store that has them. If the topic was deleted after the backup, the store may still have it: first run millrace tier restore "
                    + topic.id()));
      }
    }
    return risks.stream().map(Risk::requiringConsent).toList();
  }

  private static boolean isCleanup(BackupItem.Setting setting) {
    return setting.key().matches("log\\.(retention|cleanup)\\..*");
  }

  /// The other broker defaults have the risks that they have in `config set`.
  private Review reviewDefaults(BackupContents missing) {
    Map<String, String> values = new TreeMap<>();
    missing.settings().stream()
        .filter(it -> it.isBrokerDefault() && !it.encrypted() && !isCleanup(it))
        .forEach(it -> values.put(it.key(), it.value()));
    return values.isEmpty()
        ? Review.SAFE
        : review.apply(new Change.Configure(Resources.CLUSTER, values, List.of()));
  }

  /// An empty topic would be in the way of the undo.
  private Review reviewDeleted(BackupContents missing) {
    Set<String> deleted = new HashSet<>();
    TopicDeletion.TABLE.keys(image).forEach(it -> deleted.add(it.toString()));
    return Review.of(
        missing.topics().stream()
            .filter(it -> deleted.contains(it.id()))
            .map(it ->
                Risk.of(
                    Risk.Kind.LOSES_RECORDS,
                    it.describe(),
                    "It was deleted in this cluster, and returns empty. If millrace trash list has it, restore it from there first."))
            .toList());
  }
}
