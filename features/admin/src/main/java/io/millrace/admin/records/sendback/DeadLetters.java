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
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// Which records of a topic go back, and where to.
///
/// @param view how the dead-letter topic is seen by whom it is for
/// @param to a topic for all of them; null for where each came from
/// @param search the text of `query`
/// @param query which of them go at all
/// @param bounds the time range of those records
/// @param again whether those that were sent before go once more
public record DeadLetters(
    TopicView view,
    @Nullable String to,
    String search,
    Query query,
    Places.Bounds bounds,
    boolean again) {
  private static final String NAME = "millrace-send-back";

  /// Whether the group stores the progress of a send-back.
  public static boolean isProgressGroup(String group) {
    return group.startsWith(NAME + ".") || group.contains("." + NAME);
  }

  /// The group that stores the progress, and the transactional id. Further groups begin with it. It
  /// lies within the prefix of the team that owns the topic.
  public static String group(String topic) {
    return topic + "." + NAME;
  }

  /// @param search chooses some of the records; empty for all
  public static DeadLetters of(
      TopicView from, @Nullable String to, String search, Places.Bounds bounds, boolean again)
      throws CallFailure {
    return new DeadLetters(from, to, search, QueryParser.parse(search), bounds, again);
  }

  String group() {
    return group(from());
  }

  /// The group of release 0.8.
  String formerGroup() {
    return NAME + "." + from();
  }

  CallFailure lacksGroupAcl() {
    return CallFailure.forbidden("Read on the groups with the prefix " + group());
  }

  /// The dead-letter topic.
  public String from() {
    return view.topic();
  }

  /// Whether a record of the [#open] ranges goes back, unless it has before.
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

  /// The ranges that a search with the same query and bounds reads, from their first unsent
  /// offsets.
  Map<Integer, TopicReader.Range> open(TopicReader reader, SentLetters sent)
      throws CallFailure, InterruptedException {
    Map<Integer, TopicReader.Range> open = new HashMap<>();
    for (TopicReader.Range range : Places.of(reader, query, bounds, null).ranges(from())) {
      long next = sent.next(range.partition(), range.from());
      if (next < range.until()) {
        open.put(range.partition(), new TopicReader.Range(range.partition(), next, range.until()));
      }
    }
    return open;
  }
}
