package io.millrace.admin.api;

import io.millrace.metadata.table.Codec;
import java.util.List;

/// Stores the rows of metadata tables as [ApiJson], which ignores unknown fields. Declaring a codec
/// does not load Jackson, so a node's start may do that.
public final class JsonCodecs {
  private JsonCodecs() {}

  public static <T> Codec<T> of(Class<T> type) {
    return new Codec<>(value -> ApiJson.write(value), json -> ApiJson.read(type, json));
  }

  public static <T> Codec<List<T>> listOf(Class<T[]> type) {
    return new Codec<>(values -> ApiJson.write(values), json -> List.of(ApiJson.read(type, json)));
  }
}
