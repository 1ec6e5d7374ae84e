package io.millrace.admin.health;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.Map;

/// The `broker.rack` of the voters that are dedicated controllers, which the metadata lacks.
///
/// @param racks by node id; omits voters that have no rack or have not responded
public record VoterRacks(Map<Integer, String> racks) {
  public static final VoterRacks NONE = new VoterRacks(Map.of());

  public static final Operation<NoParameters, VoterRacks> OPERATION =
      Operation.status(
          "voter-racks",
          "Lists the racks of dedicated controllers.",
          NoParameters.class,
          new TypeReference<>() {});
}
