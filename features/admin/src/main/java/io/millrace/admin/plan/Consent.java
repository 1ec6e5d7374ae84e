package io.millrace.admin.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/// A request that can accept risks.
public interface Consent {
  /// Names of [Risk.Kind]. Omitted if empty, since earlier releases reject unknown parameters.
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  List<String> accept();
}
