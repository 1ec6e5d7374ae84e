package io.millrace.admin.records.value;

import com.fasterxml.jackson.core.JsonToken;
import io.millrace.admin.records.read.StoredBytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The visible content of a key, value or header. [Masking] has removed all masked data from it.
///
/// @param size of the stored bytes; -1 for null
/// @param bytes as stored or, under a mask, the text that replaces them; null if there is neither
/// @param json the same as JSON; null if it has no fields
/// @param masked whether any of it was replaced or hidden
/// @param original whether `bytes` are the stored bytes
@SuppressWarnings("ArrayRecordComponent")
public record Content(
    Form form,
    int size,
    byte @Nullable [] bytes,
    byte @Nullable [] json,
    boolean masked,
    boolean original) {

  Content(Form form, StoredBytes stored, byte @Nullable [] json) {
    this(form, stored.size(), stored.bytes(), json, false, true);
  }

  static final int MAX_CHARACTERS = Integer.MAX_VALUE / 8;

  private static final HexFormat HEX = HexFormat.ofDelimiter(" ");

  /// Takes the fields of a value, until it has seen enough.
  @FunctionalInterface
  public interface Fields {
    /// @param path names with dots between; elements of a list have that of the list
    /// @param text of a string, a number, true, false or null
    /// @return whether that was enough
    boolean field(String path, String text);
  }

  /// As a person reads it.
  ///
  /// @param lines whether each field gets a line of its own
  /// @param most characters
  public Shown show(boolean lines, int most) {
    if (bytes == null) {
      return new Shown(form, null, false, Math.max(0, size), masked);
    }
    Shown shown = json == null ? null : JsonText.of(json, form, Mask.NONE, lines, most, size);
    if (shown != null) {
      return new Shown(form, shown.text(), shown.cut(), size, masked);
    }
    if (masked) {
      return new Shown(
          form, Cut.at(new String(bytes, StandardCharsets.UTF_8), most), false, size, true);
    }
    return form == Form.HEX ? hex(bytes, most) : asText(bytes, most);
  }

  /// The complete text without indentation; null if the content is null or hidden.
  public @Nullable String text() {
    return show(false, MAX_CHARACTERS).text();
  }

  private Shown hex(byte[] bytes, int most) {
    int shown = Math.min(bytes.length, most / 3);
    return new Shown(Form.HEX, HEX.formatHex(bytes, 0, shown), shown < size, size, false);
  }

  private Shown asText(byte[] bytes, int most) {
    int enough = Math.min(bytes.length, 4 * most);
    String text = new String(bytes, 0, enough, StandardCharsets.UTF_8);
    String shown = Cut.at(text, most);
    boolean cut = shown.length() < text.length() || enough < size;
    return new Shown(Form.TEXT, shown, cut, size, false);
  }

  /// Visits the scalar fields, if there are any.
  public void fields(Fields to) {
    walk(to, false);
  }

  /// The same, but an array is one field, whose text is its JSON.
  public void columns(Fields to) {
    walk(to, true);
  }

  private void walk(Fields to, boolean wholeArrays) {
    if (json == null) {
      return;
    }
    try (var walk = new JsonWalk(json)) {
      for (JsonToken token = walk.next(); token != null; token = walk.next()) {
        if (token.isStructEnd()) {
          walk.leave();
        } else if (wholeArrays && token == JsonToken.START_ARRAY) {
          if (to.field(walk.path(), walk.json())) {
            return;
          }
        } else if (token.isStructStart()) {
          walk.enter();
        } else if (to.field(walk.path(), walk.text())) {
          return;
        }
      }
    } catch (IOException _) {
      // What follows is no JSON, and has no fields.
    }
  }
}
