package io.millrace.admin.change;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;

/// The plan of the `change` operation.
///
/// @param change the request with the id of its topic, so that applying it spares a re-created
///   topic
public record ChangePlan(ChangeRequest change, Review review) implements Reviewed {
  public static final Operation<ChangeRequest, ChangePlan> OPERATION =
      new Operation<>(
          "change",
          1,
          Operation.Kind.CHANGE,
          "Reviews or applies a change of a topic, a group or the cluster. Requires the ACLs of the equivalent Kafka request.",
          ChangeRequest.class,
          new TypeReference<>() {},
          null);
}
