package io.millrace.tiering.backup;

import io.millrace.admin.link.StoredLinks;
import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.text.Secrets;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.runtime.Entropy;
import io.millrace.tiering.catalog.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Builds a backup from one metadata image.
record ImageBackup(MetadataImage image, BackupSecrets secrets, Entropy entropy) {
  private static final int NAMED = 10;

  /// @param offsets null if they are unavailable
  Backup create(String clusterId, long nowMs, @Nullable List<BackupItem.Offset> offsets) {
    List<BackupItem> items = new ArrayList<>(offsets == null ? List.of() : offsets);
    List<String> omitted = new ArrayList<>();
    items.addAll(topics(image));
    items.addAll(BackupItem.Acl.all(image));
    items.addAll(BackupItem.Quota.all(image));
    items.addAll(BackupItem.Limit.all(image));
    items.addAll(BackupItem.Revocation.all(image));
    addUsers(items, omitted);
    addSettings(items, omitted);
    items.sort(Comparator.comparing(BackupItem::describe));
    var contents = BackupContents.of(items);
    List<String> lacks = lacks(contents, omitted);
    if (offsets == null) {
      lacks.addFirst("all group offsets, because a group coordinator was unavailable");
    }
    return new Backup(
        clusterId,
        ClusterIncarnation.of(image).toString(),
        nowMs,
        contents,
        lacks,
        offsets == null);
  }

  /// Without those that brokers create for their own state.
  static List<BackupItem.Topic> topics(MetadataImage image) {
    return image.topics().topicsByName().values().stream()
        .filter(topic -> !isInternal(topic.name()))
        .map(topic -> topic(image, topic))
        .toList();
  }

  static boolean isInternal(String topic) {
    return Topic.isInternal(topic) || topic.equals(Catalog.TOPIC);
  }

  static BackupItem.Topic topic(MetadataImage image, TopicImage topic) {
    SortedMap<String, String> settings =
        new TreeMap<>(
            image
                .configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
    settings.keySet().removeIf(key -> !BackupItem.Topic.isPortable(key));
    int replicas =
        topic.partitions().values().stream()
            .mapToInt(it -> it.replicas.length - it.removingReplicas.length)
            .max()
            .orElse(1);
    return new BackupItem.Topic(
        topic.name(), topic.id().toString(), topic.partitions().size(), replicas, settings);
  }

  private void addUsers(List<BackupItem> items, List<String> omitted) {
    new TreeMap<>(image.scram().mechanisms())
        .forEach((mechanism, users) ->
            users.forEach((name, credential) -> {
              if (secrets.cipher().hasKey()) {
                items.add(
                    secrets.encrypt(
                        credential.toRecord(name, mechanism), mechanism.mechanismName(), entropy));
              } else {
                omitted.add("user " + name);
              }
            }));
  }

  private void addSettings(List<BackupItem> items, List<String> omitted) {
    for (ConfigResource resource : image.configs().resourceData().keySet()) {
      if (!BackupItem.Setting.covers(resource)) {
        continue;
      }
      image
          .configs()
          .configMapForResource(resource)
          .forEach((key, value) -> {
            boolean secret = Secrets.has(key);
            if (secret && !secrets.cipher().hasKey()) {
              omitted.add(key);
            } else if (!isTemporary(key)) {
              items.add(
                  new BackupItem.Setting(
                      resource.type(),
                      resource.name(),
                      key,
                      secret ? secrets.encrypt(key, value, entropy) : value,
                      secret));
            }
          });
    }
  }

  /// Whether a setting describes one incident or one switch of a link, and must not return.
  static boolean isTemporary(String key) {
    return key.equals(MetadataRestores.CONFIRMED) || key.startsWith("rebootstrap.");
  }

  private List<String> lacks(BackupContents contents, List<String> omitted) {
    List<String> lacks = new ArrayList<>();
    addNames(
        lacks,
        "the records of topics that are not tiered",
        contents.topics().stream().filter(it -> !it.isTiered()).map(BackupItem.Topic::name));
    addNames(
        lacks,
        "records that are not uploaded yet",
        contents.topics().stream().filter(BackupItem.Topic::isTiered).map(BackupItem.Topic::name));
    addNames(lacks, Backup.NO_CREDENTIALS, omitted.stream());
    addNames(
        lacks,
        "cluster links, whose mirrors return as ordinary topics",
        StoredLinks.LINKS.keys(image).stream());
    addNames(
        lacks,
        "the dynamic settings of single brokers",
        image.cluster().brokers().keySet().stream()
            .map(String::valueOf)
            .filter(id ->
                !image
                    .configs()
                    .configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, id))
                    .isEmpty()));
    if (!image.delegationTokens().isEmpty()) {
      lacks.add("delegation tokens");
    }
    if (contents.offsets().stream().anyMatch(BackupItem.Offset::share)) {
      lacks.add("acknowledgements and delivery counts above the start offsets of share groups");
    }
    lacks.add(
        "configuration files, keys, feature levels, replica placement, transactional ids and the trash");
    return lacks;
  }

  private static void addNames(List<String> lacks, String subject, Stream<String> names) {
    List<String> all = names.distinct().sorted().toList();
    if (!all.isEmpty()) {
      lacks.add(
          subject
              + ": "
              + String.join(", ", all.subList(0, Math.min(NAMED, all.size())))
              + (all.size() > NAMED ? " and " + (all.size() - NAMED) + " more" : ""));
    }
  }
}
