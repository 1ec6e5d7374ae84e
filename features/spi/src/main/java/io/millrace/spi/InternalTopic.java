package io.millrace.spi;

import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;

/// A topic in which a feature stores its state.
public interface InternalTopic {

  /// The replicas of an internal topic in a cluster that is large enough.
  int USUAL_REPLICAS = 3;

  /// The replication factor of an internal topic that has no setting for it. The cluster may still
  /// be starting, so `default.replication.factor` counts even if it exceeds the brokers.
  static short defaultReplicas(AbstractConfig values, int brokers) {
    return (short)
        Math.max(
            values.getInt("default.replication.factor"), Math.clamp(brokers, 1, USUAL_REPLICAS));
  }

  String name();

  /// How to create the topic in a cluster with this number of brokers.
  CreatableTopic creatable(AbstractConfig values, int brokers);

  /// Why the controller must reject more partitions; empty if they are allowed.
  Optional<String> expansionError();

  /// Why the controller must reject a deletion; empty if it is allowed.
  Optional<String> deletionError(AbstractConfig values);
}
