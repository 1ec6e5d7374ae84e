package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import java.util.List;

/// The brokers that acknowledge records before a sync, although the topic does not ask for that.
///
/// @param brokers hold replicas of synced topics, but run Apache Kafka or a release before 0.9,
///   which sync first only with `flush.messages=1`
/// @param caching have `write.caching=true` as their default, from their file or the metadata
/// @param syncing have `write.caching=false` as their default
public record UnsyncedBrokers(List<Integer> brokers, List<Integer> caching, List<Integer> syncing) {
  /// Needs no ACL, so that whoever may describe a topic learns its durability.
  public static final Operation<Operation.NoParameters, UnsyncedBrokers> OPERATION =
      new Operation<>(
          "unsynced-brokers",
          1,
          Operation.Kind.READ,
          "The brokers that do not sync their replicas before they acknowledge.",
          Operation.NoParameters.class,
          new TypeReference<>() {},
          null);

  public static final String VERSIONS = "Apache Kafka or a release before 0.9";
}
