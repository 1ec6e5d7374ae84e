package io.millrace.log.config;

import org.apache.kafka.common.internals.Topic;

/// The topics that Millrace creates for itself. Users' topics may also begin with two underscores.
public final class SystemTopics {

  private SystemTopics() {}

  /// Kafka's own list lacks the catalog of remote segments and the topic of the probe.
  public static boolean contains(String topic) {
    return Topic.isInternal(topic)
        || topic.equals("__remote_log_metadata")
        || topic.equals("__millrace_probe");
  }
}
