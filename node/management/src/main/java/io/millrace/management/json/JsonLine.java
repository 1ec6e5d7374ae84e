package io.millrace.management.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds one flat JSON object on a single line. Not thread-safe.
///
/// Clients choose some values, so this escapes more than JSON requires: all characters that a
/// terminal or log viewer would interpret, and unpaired surrogates, which UTF-8 cannot encode.
public final class JsonLine {

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
  private static final CharacterEscapes WELL_FORMED = new Escapes(false);
  private static final CharacterEscapes MALFORMED = new Escapes(true);

  private final Map<String, Object> fields = new LinkedHashMap<>();

  public JsonLine with(String name, String value) {
    return put(name, value);
  }

  public JsonLine with(String name, long value) {
    return put(name, value);
  }

  /// Writes whole numbers without a fraction. Omits NaN and infinities.
  public JsonLine with(String name, double value) {
    if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      return put(name, (long) value);
    }
    return Double.isFinite(value) ? put(name, value) : this;
  }

  public JsonLine with(String name, boolean value) {
    return put(name, value);
  }

  public JsonLine unlessEmpty(String name, String value) {
    return value.isEmpty() ? this : put(name, value);
  }

  private JsonLine put(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  /// The object, without a line terminator.
  @Override
  public String toString() {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(line)) {
      json.writeStartObject();
      for (Map.Entry<String, Object> field : fields.entrySet()) {
        if (field.getValue() instanceof String text) {
          json.setCharacterEscapes(hasUnpairedSurrogate(text) ? MALFORMED : WELL_FORMED);
        }
        json.writePOJOField(field.getKey(), field.getValue());
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return line.toString();
  }

  private static boolean hasUnpairedSurrogate(String text) {
    return text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE);
  }

  private static final class Escapes extends CharacterEscapes {
    private static final long serialVersionUID = 1;

    private final int[] ascii = standardAsciiEscapesForJSON();
    private final boolean surrogates;

    Escapes(boolean surrogates) {
      this.surrogates = surrogates;
      ascii[0x7f] = ESCAPE_STANDARD;
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return ascii;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      boolean escaped =
          switch (Character.getType(character)) {
            case Character.CONTROL,
                Character.FORMAT,
                Character.LINE_SEPARATOR,
                Character.PARAGRAPH_SEPARATOR ->
                true;
            case Character.SURROGATE -> surrogates;
            default -> false;
          };
      return escaped
          ? new SerializedString("\\u" + HexFormat.of().toHexDigits((char) character))
          : null;
    }
  }
}
