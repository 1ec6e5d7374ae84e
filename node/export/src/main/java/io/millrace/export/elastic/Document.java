package io.millrace.export.elastic;

import java.util.function.Supplier;

/// What is to be added to a data stream or an index.
///
/// @param json called by the thread that sends: who logs does not format twice
public record Document(String index, Supplier<String> json) {

  public static Document of(String index, String json) {
    return new Document(index, () -> json);
  }
}
