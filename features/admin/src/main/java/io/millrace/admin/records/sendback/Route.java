package io.millrace.admin.records.sendback;

import java.util.Comparator;

/// The topics between which a send-back copies a record.
///
/// @param source the dead-letter topic, or the topic that a letter without key and value refers to
public record Route(String source, String destination) {
  static final Comparator<Route> ORDER =
      Comparator.comparing(Route::destination).thenComparing(Route::source);
}
