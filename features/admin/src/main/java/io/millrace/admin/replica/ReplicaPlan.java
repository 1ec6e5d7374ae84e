package io.millrace.admin.replica;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import java.util.List;

/// The plan of the `replication-factor` operation.
///
/// @param partitions empty if the topic already has the requested replication factor
public record ReplicaPlan(String topic, List<Assignment> partitions, Review review)
    implements Reviewed {

  public static final Operation<Request, ReplicaPlan> OPERATION =
      Operation.change(
          "replication-factor",
          "Starts reassignments that raise a topic's replication factor.",
          Request.class,
          new TypeReference<>() {});

  public record Request(String topic, int factor, List<String> accept) implements Consent {
    public Request(String topic, int factor) {
      this(topic, factor, List.of());
    }
  }

  public record Assignment(int partition, List<Integer> current, List<Integer> target) {}
}
