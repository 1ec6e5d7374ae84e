package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import java.util.List;

/// The brokers that hold replicas of synced topics, but acknowledge their records before a sync.
/// They run Apache Kafka or a release before 0.9, which sync first only with `flush.messages=1`.
public record UnsyncedBrokers(List<Integer> brokers) {
  /// Needs no ACL, so that whoever may describe a topic learns its durability.
  public static final Operation<Operation.NoParameters, UnsyncedBrokers> OPERATION =
      new Operation<>(
          "unsynced-brokers",
          1,
          Operation.Kind.READ,
          "The brokers that are too old to sync their replicas before they acknowledge.",
          Operation.NoParameters.class,
          new TypeReference<>() {},
          null);

  public static final String VERSIONS = "Apache Kafka or a release before 0.9";
}
