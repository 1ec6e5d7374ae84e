package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.linking.cut.CommittedOffset;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.cut.PartitionCut;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.partition.LinkConstraints;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
            PartitionCut.table(link)
                .get(image, key(image, topic))
                .forEach((index, cut) -> partitions.put(new TopicPartition(topic, index), cut)));
    return new CutSnapshot(
        partitions, offsets(link).get(image, OFFSETS), guarantee(link).get(image, GUARANTEE));
  }

  /// Empty if no cut is stored.
  static String version(MetadataImage image, String link) {
    return words(link).get(image, VERSION);
  }

  static String newVersion(LinkHost host) {
    return host.broker().world().entropy().uuid().toString();
  }

  static boolean isFinal(MetadataImage image, String link) {
    return words(link).contains(image, PartitionCut.FINAL);
  }

  static LinkUpdate replace(
      MetadataImage image, String link, CutSnapshot cut, String version, boolean isFinal) {
    Map<String, Map<Integer, PartitionCut>> topics = new TreeMap<>();
    cut.partitions()
        .forEach((id, partition) ->
            topics
                .computeIfAbsent(id.topic(), _ -> new TreeMap<>())
                .put(id.partition(), partition));
    List<Put> puts = new ArrayList<>();
    topics.forEach((topic, partitions) ->
        puts.addAll(PartitionCut.table(link).put(image, key(image, topic), partitions)));
    puts.addAll(words(link).put(image, VERSION, version));
    puts.addAll(words(link).put(image, PartitionCut.FINAL, isFinal ? "true" : ""));
    puts.addAll(guarantee(link).put(image, GUARANTEE, cut.guarantee()));
    puts.addAll(offsets(link).put(image, OFFSETS, cut.groupOffsets()));
    return LinkUpdate.of(words(link).retainOnly(image, puts));
  }

  public static LinkUpdate delete(MetadataImage image, String link) {
    return LinkUpdate.of(words(link).retainOnly(image, List.of()));
  }

  /// Discards the cut before the link truncates a log in it, so that it is computed again.
  public static CompletableFuture<?> invalidate(
      LinkHost host, Link link, TopicPartition partition) {
    LinkConstraints stored = LinkConstraints.of(host.image(), partition.topic());
    return stored.cuts().containsKey(partition.partition()) && !stored.cutIsFinal()
        ? host.update(delete(host.image(), link.name()))
        : completedFuture(null);
  }

  private static String key(MetadataImage image, String topic) {
    return LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        ? linked.topicId().toString()
        : "/" + topic;
  }

  private static ChunkedTable<String, String> words(String link) {
    return ChunkedTable.of(TableRegistry.CUTS, Codec.STRING, Codec.STRING).within(link);
  }

  private static ChunkedTable<String, CutSnapshot.Guarantee> guarantee(String link) {
    return ChunkedTable.of(
            TableRegistry.CUTS, Codec.STRING, JsonCodecs.of(CutSnapshot.Guarantee.class))
        .within(link);
  }

  private static ChunkedTable<String, List<CommittedOffset>> offsets(String link) {
    return ChunkedTable.of(
            TableRegistry.CUTS, Codec.STRING, JsonCodecs.listOf(CommittedOffset[].class))
        .within(link);
  }
}
