package io.millrace.admin.records.value;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// JSON in our layout. Digits stay as they are written, since a browser would round them.
final class JsonText {

  private final StringBuilder out = new StringBuilder();
  private final Mask mask;
  private final boolean lines;
  private final int most;
  private boolean masked;

  private JsonText(Mask mask, boolean lines, int most) {
    this.mask = mask;
    this.lines = lines;
    this.most = most;
  }

  /// @param lines whether each field gets a line
  /// @param most characters
  /// @param bytes of the value as it is stored
  /// @return null where this is no JSON
  static @Nullable Shown of(byte[] json, Form form, Mask mask, boolean lines, int most, int bytes) {
    var text = new JsonText(mask, lines, most);
    try (var walk = new JsonWalk(json)) {
      text.write(walk);
    } catch (IOException _) {
      return null;
    }
    boolean cut = text.out.length() > most;
    return new Shown(
        form, cut ? Cut.at(text.out, most) : text.out.toString(), cut, bytes, text.masked);
  }

  private void write(JsonWalk walk) throws IOException {
    boolean first = true;
    for (JsonToken token = walk.next(); token != null; token = walk.next()) {
      if (token.isStructEnd()) {
        walk.leave();
        if (!first) {
          newLine(walk.depth());
        }
        put(token.asString());
        first = false;
      } else {
        if (walk.depth() == 0 && !out.isEmpty()) {
          throw new IOException("more than one value");
        }
        begin(walk, first);
        first = value(walk, token);
      }
    }
    if (out.isEmpty()) {
      throw new IOException("nothing");
    }
  }

  private void begin(JsonWalk walk, boolean first) throws IOException {
    if (!first) {
      put(",");
    }
    if (walk.depth() > 0) {
      newLine(walk.depth());
    }
    String name = walk.name();
    if (name != null) {
      string(name);
      put(lines ? ": " : ":");
    }
  }

  /// @return whether the next value is the first of an object or a list
  private boolean value(JsonWalk walk, JsonToken token) throws IOException {
    // Elements of a list are masked one by one.
    if (!mask.isNone() && token != JsonToken.START_ARRAY && token != JsonToken.VALUE_NULL) {
      boolean isObject = token == JsonToken.START_OBJECT;
      String instead = mask.insteadOf(walk.path(), isObject ? null : walk.text());
      if (instead != null) {
        masked = true;
        string(instead);
        walk.skip();
        return false;
      }
    }
    switch (token) {
      case START_OBJECT, START_ARRAY -> {
        put(token.asString());
        walk.enter();
        return true;
      }
      case VALUE_STRING -> string(walk.text());
      default -> put(walk.text());
    }
    return false;
  }

  private void newLine(int depth) {
    if (lines && out.length() <= most) {
      out.append('\n').append("  ".repeat(depth));
    }
  }

  private void string(String text) {
    if (out.length() <= most) {
      out.append('"');
      JsonStringEncoder.getInstance().quoteAsString(text, out);
      out.append('"');
    }
  }

  private void put(String text) {
    if (out.length() <= most) {
      out.append(text);
    }
  }
}
