package io.millrace.admin.link;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.List;

/// The highest RPO of a link in one interval.
///
/// @param mirrorClusterId empty if this cluster is the mirror
public record RpoSample(String link, String mirrorClusterId, long fromMs, long toMs, long rpoMs) {
  /// The last hour, as far as the running brokers remember it. For the console.
  public static final Operation<NoParameters, List<RpoSample>> HISTORY =
      Operation.internal("links/rpo-history", NoParameters.class, new TypeReference<>() {});
}
