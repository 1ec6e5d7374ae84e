package io.millrace.admin.records.mask;

import io.millrace.admin.text.Glob;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One rule: in these topics, that is hidden so.
///
/// @param name a field's path, or the name of a header, in lower case; empty for all of it
record MaskRule(Glob topic, Part part, Glob name, MaskKind kind) {

  enum Part {
    KEY,
    VALUE,
    HEADER
  }

  private static final Pattern RULE =
      Pattern.compile("([^:\\s]+):(key|value|header)(?:\\.([^=]+))?=(\\S+)");

  /// @throws IllegalArgumentException saying what a rule looks like
  static MaskRule of(String text) {
    Matcher rule = RULE.matcher(text);
    MaskKind kind = rule.matches() ? MaskKind.of(rule.group(4)) : null;
    if (kind == null) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" is not a rule such as payments*:value.card.number=last4; the kinds are"
              + " hide, last4 and hash");
    }
    String name = rule.group(3) == null ? "" : rule.group(3).strip().toLowerCase(Locale.ROOT);
    Part part =
        switch (rule.group(2)) {
          case "key" -> Part.KEY;
          case "value" -> Part.VALUE;
          default -> Part.HEADER;
        };
    return new MaskRule(new Glob(rule.group(1)), part, new Glob(name), kind);
  }

  /// This rule with its path read as JSONPath or jq, such as `$.items[*].ssn`. Taken only
  /// literally, such a path would silently mask nothing. A subscript selects all elements.
  MaskRule withPlainPath() {
    String path =
        name.pattern()
            .replaceAll("\\[['\"]([^]]*)['\"]]", ".$1")
            .replaceAll("\\[[^]]*]", "")
            .replaceFirst("^\\$(?=\\.)", "")
            .replace("..", ".*")
            .replaceFirst("^\\.", "");
    return part == Part.HEADER ? this : new MaskRule(topic, part, new Glob(path), kind);
  }

  /// This rule for its path below any other field, such as the `after` of a change event.
  MaskRule nested() {
    return part == Part.HEADER || isForAll()
        ? this
        : new MaskRule(topic, part, new Glob("*." + name.pattern()), kind);
  }

  /// The text with which the name of every matching field ends.
  String nameEnd() {
    String path = name.pattern();
    return path.substring(Math.max(path.lastIndexOf('.'), path.lastIndexOf('*')) + 1);
  }

  boolean isForAll() {
    return name.pattern().isEmpty();
  }
}
