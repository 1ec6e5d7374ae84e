package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Places;
import io.millrace.admin.records.search.Query;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.view.TopicView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Which records of a topic go back, and where to.
///
/// @param view how the dead-letter topic is seen by whom it is for
/// @param to a topic for all of them; null for where each came from
/// @param group whose offsets tell how far they went back already
/// @param query which of them go at all
/// @param bounds the time range of those records
public record DeadLetters(
    TopicView view, @Nullable String to, String group, Query query, Places.Bounds bounds) {
  /// Begins the name of each group that stores progress.
  public static final String GROUP_PREFIX = "millrace-send-back.";

  /// Records that match another search are remembered apart, since offsets cannot tell them.
  ///
  /// @param search chooses some of the records; empty for all
  public static DeadLetters of(
      TopicView from, @Nullable String to, String search, Places.Bounds bounds) throws CallFailure {
    Query query = QueryParser.parse(search);
    String apart = search.isEmpty() ? "" : "." + Integer.toHexString(search.hashCode());
    return new DeadLetters(from, to, GROUP_PREFIX + from.topic() + apart, query, bounds);
  }

  /// The dead-letter topic.
  public String from() {
    return view.topic();
  }

  /// Whether a record of the [#open] ranges goes back.
  boolean include(StoredRecord record, SentOffsets sent) {
    return !record.aborted() && !sent.contains(record.offset()) && query.matches(record, view);
  }

  /// As much of a record as [#include] and [#destination] look at.
  Reach reach() {
    return query.conditions().isEmpty() ? Reach.HEADERS : Reach.WHOLE;
  }

  /// Where a record goes; null where it does not say, or came from here.
  @Nullable Origin destination(StoredRecord record) {
    if (to != null) {
      return new Origin(to, -1);
    }
    // A plan names the destination, so a masked header must not supply it.
    Origin origin =
        Origin.of(
            record.headers().stream()
                .filter(header -> view.masks().header(header.name()).isNone())
                .toList());
    return origin == null || origin.topic().equals(from()) ? null : origin;
  }

  /// Null if a header that it depends on is missing, masked or not a topic name.
  @Nullable Route route(StoredRecord record) {
    Origin destination = destination(record);
    if (destination == null || (to == null && !Topic.isValid(destination.topic()))) {
      return null;
    }
    Origin original = Origin.referencedBy(record);
    if (original == null) {
      return new Route(from(), destination.topic());
    }
    return Topic.isValid(original.topic())
            && view.masks().header(Origin.SHARE_PREFIX + "topic").isNone()
        ? new Route(original.topic(), destination.topic())
        : null;
  }

  /// The ranges that a search with the same query and bounds reads, from their first unsent
  /// offsets.
  Map<Integer, TopicReader.Range> open(TopicReader reader, Map<Integer, SentOffsets> sent)
      throws CallFailure, InterruptedException {
    Map<Integer, TopicReader.Range> open = new HashMap<>();
    for (TopicReader.Range range : Places.of(reader, query, bounds, null).ranges(from())) {
      long next = sent.getOrDefault(range.partition(), SentOffsets.NONE).next(range.from());
      if (next < range.until()) {
        open.put(range.partition(), new TopicReader.Range(range.partition(), next, range.until()));
      }
    }
    return open;
  }

  /// Whether nothing before the [#open] ranges is left to send.
  boolean beginsAtStart() {
    return bounds.fromMs() == null;
  }

  /// The offsets that went back, by partition.
  Map<Integer, SentOffsets> sent(Admin admin) throws CallFailure, InterruptedException {
    try {
      Map<TopicPartition, OffsetAndMetadata> offsets =
          admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
      return offsets.entrySet().stream()
          .filter(entry -> entry.getKey().topic().equals(from()) && entry.getValue() != null)
          .collect(
              Collectors.toMap(
                  entry -> entry.getKey().partition(), entry -> SentOffsets.of(entry.getValue())));
    } catch (ExecutionException e) {
      throw new CallFailure(
          503, "Cannot determine which records were already sent back: " + e.getCause());
    }
  }
}
