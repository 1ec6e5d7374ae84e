package io.millrace.admin.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;

/// Limits for JSON from clients. A tree takes up to 60 bytes per token, or 40 times the size of its
/// text, so a limit on the text is not enough.
public final class JsonLimits {
  private static final int MAX_DEPTH = 50;

  private JsonLimits() {}

  public static JsonFactory factory(int maxTokens) {
    return JsonFactory.builder()
        // The table of canonical names outlives the request.
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNestingDepth(MAX_DEPTH)
                .maxTokenCount(maxTokens)
                .build())
        .build();
  }
}
