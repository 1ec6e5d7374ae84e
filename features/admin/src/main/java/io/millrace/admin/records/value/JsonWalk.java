package io.millrace.admin.records.value;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Goes through JSON and knows the path of each value. Memory does not grow with what the JSON
/// holds, except for one string at a time.
final class JsonWalk implements AutoCloseable {

  /// Deeper JSON counts as text: what it would be indented by is more than itself.
  private static final int MOST_DEPTH = 200;

  private static final int MOST_DIGITS = 10_000;

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          // Names are the users' data: a table of them would only grow.
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MOST_DEPTH)
                  .maxNumberLength(MOST_DIGITS)
                  .maxStringLength(1 << 26)
                  .maxNameLength(1 << 16)
                  .build())
          .build();

  private final JsonParser parser;
  private final StringBuilder path = new StringBuilder();

  /// Length of the path outside of each open object.
  private int[] outside = new int[8];

  private int depth;

  JsonWalk(byte[] json) throws IOException {
    parser = FACTORY.createParser(json);
  }

  /// The next value, or the end of an object or a list. Names are passed over.
  ///
  /// @return null at the end of all
  /// @throws IOException where this is no JSON
  @Nullable JsonToken next() throws IOException {
    JsonToken token = parser.nextToken();
    if (token == JsonToken.FIELD_NAME) {
      path.setLength(outside[depth - 1]);
      if (!path.isEmpty()) {
        path.append('.');
      }
      path.append(parser.currentName());
      return parser.nextToken();
    }
    return token;
  }

  /// After [#next] gave the beginning of an object or a list, and goes into it.
  void enter() {
    if (depth == outside.length) {
      outside = Arrays.copyOf(outside, 2 * depth);
    }
    outside[depth++] = path.length();
  }

  /// After [#next] gave its end.
  void leave() {
    path.setLength(outside[--depth]);
  }

  int depth() {
    return depth;
  }

  /// Names with dots between; elements of a list have that of the list.
  String path() {
    return path.toString();
  }

  /// The name of the current value within its object; null in a list.
  @Nullable String name() {
    JsonStreamContext context = parser.getParsingContext();
    // At the beginning of an object or a list, that is the context already.
    JsonStreamContext around =
        parser.currentToken().isStructStart() ? context.getParent() : context;
    return around.inObject() ? around.getCurrentName() : null;
  }

  /// A string without its quotes, a number as it is written.
  String text() throws IOException {
    return parser.getText();
  }

  /// Passes over the current object or list, and returns it as JSON.
  String json() throws IOException {
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      int open = 0;
      do {
        JsonToken token = parser.currentToken();
        open += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (token.isNumeric()) {
          out.writeNumber(parser.getText());
        } else {
          out.copyCurrentEvent(parser);
        }
      } while (open > 0 && parser.nextToken() != null);
    }
    return text.toString();
  }

  void skip() throws IOException {
    parser.skipChildren();
  }

  @Override
  public void close() throws IOException {
    parser.close();
  }
}
