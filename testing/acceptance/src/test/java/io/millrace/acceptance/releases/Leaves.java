package io.millrace.acceptance.releases;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A JSON tree as lines `PATH=VALUE`, so that a comparison can allow additions. An array element is
/// identified by its `name` if it has one, else by its index.
final class Leaves {
  private Leaves() {}

  static Stream<String> of(String path, JsonNode node) {
    if (node.isObject()) {
      return node.propertyStream()
          .flatMap(field -> of(path + "/" + field.getKey(), field.getValue()));
    }
    if (node.isArray()) {
      return IntStream.range(0, node.size())
          .boxed()
          .flatMap(
              i -> of(path + "/" + node.get(i).path("name").asText(i.toString()), node.get(i)));
    }
    return node.isNull() ? Stream.empty() : node.asText().lines().map(line -> path + "=" + line);
  }
}
