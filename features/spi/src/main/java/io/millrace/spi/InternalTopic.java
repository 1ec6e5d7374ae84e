package io.millrace.spi;

import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;

/// A topic in which a feature stores its state.
public interface InternalTopic {

  String name();

  /// How to create the topic in a cluster with this number of brokers.
  CreatableTopic creatable(AbstractConfig values, int brokers);

  /// Why the controller must reject more partitions; empty if they are allowed.
  Optional<String> expansionError();

  /// Why the controller must reject a deletion; empty if it is allowed.
  Optional<String> deletionError(AbstractConfig values);
}
