package io.millrace.cli.records.text;

import io.millrace.toolkit.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// What `--format` describes: fields of a record, and the text between them. The letters are those
/// of kcat, with `%v` and `%d` of rpk.
///
/// @param parts in their order
public record Template(List<Part> parts) {

  /// A piece of the format.
  sealed interface Part {
    /// Text as it stands.
    record Literal(String text) implements Part {}

    /// A field of the record.
    record Value(Field field, Form form) implements Part {}
  }

  /// What a letter stands for.
  enum Field {
    TOPIC("t"),
    PARTITION("p"),
    OFFSET("o"),
    KEY("k"),
    VALUE("vs"),
    HEADERS("h"),
    TIMESTAMP("Td"),
    KEY_BYTES("K"),
    VALUE_BYTES("VS");

    private final String letters;

    Field(String letters) {
      this.letters = letters;
    }

    /// Whether it holds users' bytes.
    boolean isBytes() {
      return this == KEY || this == VALUE;
    }
  }

  /// How a field is written.
  enum Form {
    PLAIN,
    HEX,
    BASE64,
    ISO
  }

  /// @throws CommandFailure if the format has a letter that means nothing
  public static Template parse(String format) {
    String text = Escapes.replace("--format", format);
    List<Part> parts = new ArrayList<>();
    var literal = new StringBuilder();
    int at = 0;
    while (at < text.length()) {
      char each = text.charAt(at++);
      if (each != '%') {
        literal.append(each);
        continue;
      }
      String letter = at < text.length() ? text.substring(at, ++at) : "";
      if (letter.equals("%")) {
        literal.append('%');
        continue;
      }
      int close = text.startsWith("{", at) ? text.indexOf('}', at) : -1;
      String form = close < 0 ? "plain" : text.substring(at + 1, close);
      at = close < 0 ? at : close + 1;
      if (!literal.isEmpty()) {
        parts.add(new Part.Literal(literal.toString()));
        literal.setLength(0);
      }
      parts.add(value(letter, form));
    }
    if (!literal.isEmpty()) {
      parts.add(new Part.Literal(literal.toString()));
    }
    return new Template(List.copyOf(parts));
  }

  private static Part.Value value(String letter, String form) {
    for (Field field : Field.values()) {
      if (!letter.isEmpty() && field.letters.contains(letter)) {
        for (Form known : Form.values()) {
          boolean fits =
              switch (known) {
                case PLAIN -> true;
                case HEX, BASE64 -> field.isBytes();
                case ISO -> field == Field.TIMESTAMP;
              };
          if (fits && known.name().toLowerCase(Locale.ROOT).equals(form)) {
            return new Part.Value(field, known);
          }
        }
        throw unknown("%" + letter + "{" + form + "}");
      }
    }
    throw unknown("%" + letter);
  }

  private static CommandFailure unknown(String what) {
    return CommandFailure.usage(
        "--format: there is no " + what,
        "%t topic, %p partition, %o offset, %k key, %v value, %h headers, %T time in ms,"
            + " %K and %V lengths, %% itself; %k{hex}, %v{base64}, %T{iso}");
  }
}
