package io.millrace.metadata.link;

import static io.millrace.metadata.json.PlainJson.JSON;

import io.millrace.metadata.table.Put;
import io.millrace.peer.WireTags;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// An atomic, conditional change of metadata tables and of linked topics.
///
/// A broker sends it to the controller as JSON in tagged field 10001 of an IncrementalAlterConfigs
/// request without resources. The response has one resource, whose name is the metadata offset of
/// the change. Other controllers ignore the field and return no resource.
///
/// @param firstProducerId no later block of producer ids begins below it
public record LinkUpdate(
    List<Put> puts,
    List<TopicChange> topics,
    List<EpochRaise> raises,
    List<SettingsChange> settings,
    long firstProducerId) {

  /// Gives a topic at least these partitions, and each of them at least this leader epoch.
  ///
  /// @param newEpoch fails the update if a partition has already reached the leader epoch
  /// @param creation null if the topic must exist
  public record TopicChange(
      String topicId,
      int partitions,
      int leaderEpoch,
      boolean newEpoch,
      @Nullable TopicDefinition creation) {
    public static TopicChange atLeast(TopicImage topic, int partitions, int leaderEpoch) {
      return new TopicChange(topic.id().toString(), partitions, leaderEpoch, false, null);
    }
  }

  public record TopicDefinition(String name, int replicationFactor, Map<String, String> settings) {}

  /// Gives a partition at least this leader epoch. Ignored unless its topic is a mirror.
  public record EpochRaise(String topic, int partition, int leaderEpoch) {}

  /// Changes the settings of a mirror, which the controller refuses to do for clients.
  public record SettingsChange(String topic, Map<String, String> values, List<String> deleted) {}

  public static LinkUpdate of(Put... puts) {
    return of(List.of(puts));
  }

  public static LinkUpdate of(List<Put> puts) {
    return new LinkUpdate(List.copyOf(puts), List.of(), List.of(), List.of(), 0);
  }

  /// One update for each put, so that each may fail alone.
  public static List<LinkUpdate> each(List<Put> puts) {
    return puts.stream().map(LinkUpdate::of).toList();
  }

  public static LinkUpdate of(TopicChange topic, Put... puts) {
    return new LinkUpdate(List.of(puts), List.of(topic), List.of(), List.of(), 0);
  }

  public static LinkUpdate of(EpochRaise raise) {
    return new LinkUpdate(List.of(), List.of(), List.of(raise), List.of(), 0);
  }

  public static LinkUpdate of(SettingsChange change) {
    return new LinkUpdate(List.of(), List.of(), List.of(), List.of(change), 0);
  }

  public static LinkUpdate merge(List<LinkUpdate> parts) {
    return new LinkUpdate(
        parts.stream().flatMap(part -> part.puts.stream()).distinct().toList(),
        parts.stream().flatMap(part -> part.topics.stream()).toList(),
        parts.stream().flatMap(part -> part.raises.stream()).distinct().toList(),
        parts.stream().flatMap(part -> part.settings.stream()).toList(),
        parts.stream().mapToLong(LinkUpdate::firstProducerId).max().orElse(0));
  }

  /// An estimate of the number of metadata records.
  public int size() {
    return puts.size()
        + raises.size()
        + settings.stream().mapToInt(it -> it.values.size() + it.deleted.size()).sum()
        + topics.stream().mapToInt(TopicChange::partitions).sum();
  }

  public IncrementalAlterConfigsRequestData toRequest() {
    var request = new IncrementalAlterConfigsRequestData();
    request
        .unknownTaggedFields()
        .add(
            new RawTaggedField(
                WireTags.LINK_UPDATE, Utils.utf8(JSON.valueToTree(this).toString())));
    return request;
  }

  public static boolean isIn(IncrementalAlterConfigsRequestData request) {
    return request.unknownTaggedFields().size() == 1
        && request.unknownTaggedFields().getFirst().tag() == WireTags.LINK_UPDATE;
  }

  /// @throws InvalidRequestException if the field is malformed
  public static LinkUpdate from(IncrementalAlterConfigsRequestData request) {
    try {
      return JSON.readValue(request.unknownTaggedFields().getFirst().data(), LinkUpdate.class);
    } catch (IOException e) {
      throw new InvalidRequestException("Malformed link update.", e);
    }
  }
}
