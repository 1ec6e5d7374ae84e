package io.millrace.benchmark.broker;

import java.util.List;

/// What the nodes of a cluster have besides the settings of their make; both makes know it.
///
/// @param properties lines for the end of each `server.properties`, where they override earlier
///   ones; they may hold `${port}`, `${controllerPort}` and `${nodesPort}`
/// @param format words for `kafka-storage format`
record ClusterSettings(String properties, List<String> format) {
  static final ClusterSettings NONE = new ClusterSettings("", List.of());

  ClusterSettings {
    format = List.copyOf(format);
  }
}
