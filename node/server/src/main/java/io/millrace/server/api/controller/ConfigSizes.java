package io.millrace.server.api.controller;

import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Keeps from the controller what it could not write. The records of one request go into one batch
/// of 8 MiB at most; over a larger one Kafka's controller gives up its leadership, and so does the
/// next, to which the request is sent again.
final class ConfigSizes {

  /// Leaves room for the records of 10,000 partitions.
  static final long MOST_BYTES = 6 << 20;

  private ConfigSizes() {}

  /// @throws PolicyViolationException where the settings of one request are too large together
  static void requireFit(ApiMessage body) {
    long bytes = 0;
    if (body instanceof IncrementalAlterConfigsRequestData changes) {
      for (var resource : changes.resources()) {
        for (var config : resource.configs()) {
          bytes += bytes(resource.resourceName(), config.name(), config.value());
        }
      }
    } else if (body instanceof AlterConfigsRequestData changes) {
      for (var resource : changes.resources()) {
        for (var config : resource.configs()) {
          bytes += bytes(resource.resourceName(), config.name(), config.value());
        }
      }
    } else if (body instanceof CreateTopicsRequestData creation) {
      for (var topic : creation.topics()) {
        for (var config : topic.configs()) {
          bytes += bytes(topic.name(), config.name(), config.value());
        }
      }
    }
    if (bytes > MOST_BYTES) {
      throw new PolicyViolationException(
          "The settings of one request may have "
              + MOST_BYTES
              + " bytes together, names included.");
    }
  }

  /// Each setting is a record of its own, with the name of its resource.
  private static long bytes(String resource, String name, @Nullable String value) {
    return (long) Utils.utf8Length(resource)
        + Utils.utf8Length(name)
        + (value == null ? 0 : Utils.utf8Length(value));
  }
}
