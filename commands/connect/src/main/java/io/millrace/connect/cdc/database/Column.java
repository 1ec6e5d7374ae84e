package io.millrace.connect.cdc.database;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A column of a captured table.
///
/// @param type as the database writes it
/// @param keyPart whether it is part of the records' key
/// @param filled whether adding it gives existing rows a value
/// @param derived whether it is computed from other columns, and omitted from the log
/// @param reader null unless the type is on the allow-list
public record Column(
    String name,
    String type,
    boolean keyPart,
    boolean filled,
    boolean derived,
    @Nullable Reader reader) {

  /// Reads canonical values, in which null is SQL's NULL.
  ///
  /// @param expression SQL; for an array, it returns a JSON array of text
  public record Reader(String expression, Encoding encoding, boolean array) {

    Reader(String expression, Encoding encoding) {
      this(expression, encoding, false);
    }

    public @Nullable String ofQuery(@Nullable String text) throws IOException {
      if (text == null) {
        return null;
      }
      return array
          ? elements(JSON.readTree(text), each -> encoding.ofQuery(each.asText()))
          : encoding.ofQuery(text);
    }

    /// A missing field is NULL: older records lack the columns that were added later.
    public @Nullable String ofRecord(JsonNode value) {
      if (value.isNull() || value.isMissingNode()) {
        return null;
      }
      return array ? elements(value, encoding::ofRecord) : encoding.ofRecord(value);
    }

    private static String elements(JsonNode values, Function<JsonNode, String> canonical) {
      var result = JSON.createArrayNode();
      values.forEach(each -> result.add(each.isNull() ? null : canonical.apply(each)));
      return (values.isArray() ? result : values).toString();
    }
  }
}
