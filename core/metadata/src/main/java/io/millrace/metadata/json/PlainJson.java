package io.millrace.metadata.json;

import com.fasterxml.jackson.databind.ObjectMapper;

/// Data binding with Jackson's defaults. Its first use loads 400 classes.
public final class PlainJson {

  /// Shared: for other settings, derive a reader or a writer.
  public static final ObjectMapper JSON = new ObjectMapper();

  private PlainJson() {}
}
