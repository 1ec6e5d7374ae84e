package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Query;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.view.TopicView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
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
public record DeadLetters(TopicView view, @Nullable String to, String group, Query query) {

  /// Records that match another search are remembered apart, since offsets cannot tell them.
  ///
  /// @param search chooses some of the records; empty for all
  public static DeadLetters of(TopicView from, @Nullable String to, String search)
      throws CallFailure {
    Query query = QueryParser.parse(search);
    String apart = search.isEmpty() ? "" : "." + Integer.toHexString(search.hashCode());
    return new DeadLetters(from, to, "millrace-send-back." + from.topic() + apart, query);
  }

  /// The dead-letter topic.
  public String from() {
    return view.topic();
  }

  /// Whether a record of the [#open] ranges goes back.
  boolean include(StoredRecord record) {
    return !record.aborted() && query.matches(record, view);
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

  /// The ranges that did not go back yet.
  Map<Integer, TopicReader.Range> open(Admin admin, TopicReader reader)
      throws CallFailure, InterruptedException {
    List<Integer> partitions = query.partitionsOf(reader.layout().partitions());
    Map<Integer, Long> starts = reader.offsets(partitions, OffsetSpec.earliest());
    Map<Integer, Long> ends = reader.offsets(partitions, OffsetSpec.latest());
    Map<Integer, Long> sent = sent(admin);
    Map<Integer, TopicReader.Range> open = new HashMap<>();
    for (int partition : partitions) {
      Long end = ends.get(partition);
      if (end == null) {
        throw CallFailure.unanswered(from(), partition);
      }
      long start = Math.max(starts.getOrDefault(partition, 0L), query.firstOffset());
      long next = Math.max(start, sent.getOrDefault(partition, 0L));
      if (next < query.until(end)) {
        open.put(partition, new TopicReader.Range(partition, next, query.until(end)));
      }
    }
    return open;
  }

  /// The offsets up to which they went back.
  Map<Integer, Long> sent(Admin admin) throws CallFailure, InterruptedException {
    try {
      Map<TopicPartition, OffsetAndMetadata> offsets =
          admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
      return offsets.entrySet().stream()
          .filter(entry -> entry.getKey().topic().equals(from()) && entry.getValue() != null)
          .collect(
              Collectors.toMap(
                  entry -> entry.getKey().partition(), entry -> entry.getValue().offset()));
    } catch (ExecutionException e) {
      throw new CallFailure(
          503, "Cannot determine which records were already sent back: " + e.getCause());
    }
  }
}
