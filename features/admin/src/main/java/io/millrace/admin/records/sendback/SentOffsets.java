package io.millrace.admin.records.sendback;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/// The offsets of one partition that were sent back. The committed offset ends those from the start
/// of the log, and its metadata lists later ranges, which a send-back of a time range leaves.
///
/// @param ranges the exclusive end by first offset; no two of them touch
record SentOffsets(NavigableMap<Long, Long> ranges) {
  static final SentOffsets NONE = new SentOffsets(Collections.emptyNavigableMap());
  private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

  static SentOffsets of(OffsetAndMetadata commit) {
    SentOffsets sent = NONE.with(0, commit.offset());
    for (Matcher range = RANGE.matcher(commit.metadata()); range.find(); ) {
      sent = sent.with(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
    }
    return sent;
  }

  OffsetAndMetadata toCommit() {
    return new OffsetAndMetadata(
        next(0),
        ranges.tailMap(0L, false).entrySet().stream()
            .map(it -> it.getKey() + "-" + it.getValue())
            .collect(Collectors.joining(",")));
  }

  /// The first offset from `offset` on that was not sent.
  long next(long offset) {
    var range = ranges.floorEntry(offset);
    return range == null ? offset : Math.max(offset, range.getValue());
  }

  boolean contains(long offset) {
    return next(offset) > offset;
  }

  SentOffsets with(long from, long until) {
    if (from >= until) {
      return this;
    }
    var before = ranges.floorEntry(from);
    long first = before != null && before.getValue() >= from ? before.getKey() : from;
    var merged = new TreeMap<>(ranges);
    merged.subMap(first, true, until, true).clear();
    merged.put(first, next(until));
    return new SentOffsets(merged);
  }
}
