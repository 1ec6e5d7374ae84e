package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// A partition of a coordinator's topic that its leader cannot load.
///
/// @param offset where the unreadable batch or corrupt range begins
public record UnreadableShard(TopicPartition partition, long offset) {

  /// The broker setting that lists the batches to load without, each as `TOPIC-PARTITION@OFFSET`.
  public static final String SKIP_SETTING = "coordinator.load.skip.batches";

  public static final Operation<Operation.NoParameters, ClusterReport<List<UnreadableShard>>>
      OPERATION =
          Operation.status(
              "unreadable-shards",
              "Coordinator partitions that cannot be loaded, by leader.",
              Operation.NoParameters.class,
              new TypeReference<>() {});
}
