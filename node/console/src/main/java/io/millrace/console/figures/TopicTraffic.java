package io.millrace.console.figures;

import org.jspecify.annotations.Nullable;

/// A topic at the last look.
///
/// @param rates null before a broker's second report of it
/// @param bytes of the leader's replica of each partition; null unless all leaders have reported
/// @param bytesPerDay null while the topic has been seen for less than a minute
public record TopicTraffic(
    @Nullable Rates rates, @Nullable Long bytes, @Nullable Long bytesPerDay) {

  static final TopicTraffic UNKNOWN = new TopicTraffic(null, null, null);
}
