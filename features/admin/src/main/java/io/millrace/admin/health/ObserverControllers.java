package io.millrace.admin.health;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.Map;

/// The observers of the quorum that have the controller role. DescribeQuorum does not tell them
/// from brokers.
///
/// @param endpoints `HOST:PORT` of the controller listener, by node id
public record ObserverControllers(Map<Integer, String> endpoints) {
  public static final ObserverControllers NONE = new ObserverControllers(Map.of());

  public static final Operation<NoParameters, ObserverControllers> OPERATION =
      Operation.status(
          "observer-controllers",
          "Lists the controllers that follow the quorum without a vote.",
          NoParameters.class,
          new TypeReference<>() {});
}
