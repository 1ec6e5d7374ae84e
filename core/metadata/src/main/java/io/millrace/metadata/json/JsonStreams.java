package io.millrace.metadata.json;

import com.fasterxml.jackson.core.JsonFactory;

/// Parsers and generators with Jackson's defaults. Unlike [PlainJson], this loads no data binding.
public final class JsonStreams {

  public static final JsonFactory FACTORY = new JsonFactory();

  private JsonStreams() {}
}
