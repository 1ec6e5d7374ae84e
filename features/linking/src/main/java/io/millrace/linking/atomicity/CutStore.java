package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ApiJson;
import io.millrace.linking.cut.CommittedOffset;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LongValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;

/// A link's cut in the metadata log. One atomic update writes the entries that have changed, with a
/// compare-and-set of a random version.
public final class CutStore {
  static final List<String> INTERNAL_TOPICS =
      List.of(Topic.TRANSACTION_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME);

  private static final String VERSION = "version";
  private static final String GUARANTEE = "guarantee";
  private static final String OFFSETS = "offsets";

  private CutStore() {}

  public static CutSnapshot load(MetadataImage image, String link) {
    if (version(image, link).isEmpty() || !(Link.find(image, link) instanceof Link stored)) {
      return CutSnapshot.EMPTY;
    }
    Map<TopicPartition, PartitionCut> partitions = new LinkedHashMap<>();
    Stream.concat(INTERNAL_TOPICS.stream(), stored.topics(image).keySet().stream())
        .forEach(topic ->
            PartitionCut.parse(get(image, link, key(image, topic)))
                .forEach((index, cut) -> partitions.put(new TopicPartition(topic, index), cut)));
    return new CutSnapshot(
        partitions,
        List.of(ApiJson.read(CommittedOffset[].class, get(image, link, OFFSETS))),
        ApiJson.read(CutSnapshot.Guarantee.class, get(image, link, GUARANTEE)));
  }

  /// Empty if no cut is stored.
  static String version(MetadataImage image, String link) {
    return get(image, link, VERSION);
  }

  static String newVersion(LinkHost host) {
    return host.broker().world().entropy().uuid().toString();
  }

  static boolean isFinal(MetadataImage image, String link) {
    return !get(image, link, PartitionCut.FINAL).isEmpty();
  }

  static LinkUpdate replace(
      MetadataImage image, String link, CutSnapshot cut, String version, boolean isFinal) {
    Map<String, Map<Integer, PartitionCut>> topics = new TreeMap<>();
    cut.partitions()
        .forEach((id, partition) ->
            topics
                .computeIfAbsent(id.topic(), _ -> new TreeMap<>())
                .put(id.partition(), partition));
    Map<String, String> entries = new TreeMap<>();
    BiConsumer<String, String> add =
        (key, value) -> entries.putAll(LongValues.entries(link + " " + key, value));
    topics.forEach(
        (topic, partitions) -> add.accept(key(image, topic), PartitionCut.format(partitions)));
    add.accept(VERSION, version);
    add.accept(GUARANTEE, ApiJson.write(cut.guarantee()));
    add.accept(OFFSETS, ApiJson.write(cut.groupOffsets()));
    add.accept(PartitionCut.FINAL, isFinal ? "true" : "");
    return difference(image, link, entries);
  }

  public static LinkUpdate delete(MetadataImage image, String link) {
    return difference(image, link, Map.of());
  }

  /// Discards the cut before the link truncates a log in it, so that it is computed again.
  public static CompletableFuture<?> invalidate(
      LinkHost host, Link link, TopicPartition partition) {
    LinkConstraints stored = LinkConstraints.of(host.image(), partition.topic());
    return stored.cuts().containsKey(partition.partition()) && !stored.cutIsFinal()
        ? host.update(delete(host.image(), link.name()))
        : completedFuture(null);
  }

  private static LinkUpdate difference(
      MetadataImage image, String link, Map<String, String> entries) {
    Set<String> keys = new TreeSet<>(entries.keySet());
    LinkStore.table(image, PartitionCut.TABLE).keySet().stream()
        .filter(key -> key.startsWith(link + " "))
        .forEach(keys::add);
    return LinkUpdate.of(
        keys.stream()
            .map(key -> Put.of(image, PartitionCut.TABLE, key, entries.get(key)))
            .filter(put -> !Objects.equals(put.expected(), put.value()))
            .toArray(Put[]::new));
  }

  private static String key(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        ? linked.topicId().toString()
        : "/" + topic;
  }

  private static String get(MetadataImage image, String link, String key) {
    return LongValues.get(image, PartitionCut.TABLE, link + " " + key);
  }
}
