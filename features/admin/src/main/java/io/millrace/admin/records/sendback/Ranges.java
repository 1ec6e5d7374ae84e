package io.millrace.admin.records.sendback;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// An immutable set of numbers.
///
/// @param ends the exclusive end by first number; no two ranges touch
record Ranges(NavigableMap<Long, Long> ends) {
  static final Ranges NONE = new Ranges(Collections.emptyNavigableMap());

  /// Finds the ranges that [#format] has written with this separator, and skips other text.
  static Ranges parse(String text, char separator) {
    Ranges all = NONE;
    Matcher range = Pattern.compile("(\\d{1,18})" + separator + "(\\d{1,18})").matcher(text);
    while (range.find()) {
      all = all.with(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
    }
    return all;
  }

  String format(char separator) {
    return ends.entrySet().stream()
        .map(it -> it.getKey().toString() + separator + it.getValue())
        .collect(Collectors.joining(","));
  }

  /// The first number from `number` on that is not in the set.
  long next(long number) {
    var range = ends.floorEntry(number);
    return range == null ? number : Math.max(number, range.getValue());
  }

  boolean contains(long number) {
    return next(number) > number;
  }

  LongStream stream() {
    return ends.entrySet().stream()
        .flatMapToLong(it -> LongStream.range(it.getKey(), it.getValue()));
  }

  Ranges with(long from, long until) {
    if (from >= until) {
      return this;
    }
    var before = ends.floorEntry(from);
    long first = before != null && before.getValue() >= from ? before.getKey() : from;
    var merged = new TreeMap<>(ends);
    merged.subMap(first, true, until, true).clear();
    merged.put(first, next(until));
    return new Ranges(merged);
  }
}
