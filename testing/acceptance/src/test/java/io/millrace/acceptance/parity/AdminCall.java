package io.millrace.acceptance.parity;

import java.util.List;

/// A change of a topic. [Operator] makes it.
sealed interface AdminCall {

  record Create(String topic, int replicationFactor) implements AdminCall {}

  record Grow(String topic, int partitions) implements AdminCall {}

  record Configure(String topic, String key, String value) implements AdminCall {}

  record Move(String topic, int partition, List<Integer> replicas) implements AdminCall {}

  record Delete(String topic) implements AdminCall {}
}
