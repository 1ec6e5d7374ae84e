package io.millrace.console.report;

import io.millrace.replication.session.FetchSessions;
import io.millrace.server.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;

/// Where a consumer is in a partition, by its fetches.
///
/// @param offset that it asks for next
/// @param idleNanos since it has asked last
/// @param withheldNanos since it had to wait for its quota last; -1 where it never had
public record ReaderPlace(
    TopicPartition partition, long offset, long idleNanos, long withheldNanos) {

  static List<ReaderPlace> of(NodeView node, Set<String> topics) {
    TopicsImage known = node.image().topics();
    List<ReaderPlace> readers = new ArrayList<>();
    for (FetchSessions.Place place : node.readers()) {
      String name = place.topic();
      TopicImage topic = name == null ? known.getTopic(place.topicId()) : known.getTopic(name);
      if (topic != null && topics.contains(topic.name())) {
        readers.add(
            new ReaderPlace(
                new TopicPartition(topic.name(), place.partition()),
                place.offset(),
                place.idleNanos(),
                place.withheldNanos()));
      }
    }
    return readers;
  }

  String line() {
    return String.format(
        Locale.ROOT,
        "%s %d %d %d %d",
        partition.topic(),
        partition.partition(),
        offset,
        idleNanos,
        withheldNanos);
  }

  static ReaderPlace parse(String line) {
    Words words = new Words(line);
    return new ReaderPlace(
        new TopicPartition(words.text(), words.smallNumber()),
        words.number(),
        words.number(),
        words.number());
  }
}
