package io.millrace.toolkit.manifest;

import io.millrace.admin.text.InvalidInput;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// A value in a YAML file, which may be absent. Accessors throw an [InvalidInput] that names the
/// file and line. No message quotes a value, which may be a password.
///
/// @param path the keys that lead to it, such as `spec.config`
record Field(String file, int line, String path, @Nullable Node node) {
  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
  private static final Pattern COUNT = Pattern.compile("\\d{1,18}");
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d[\\d_]*(\\.\\d*)?([eE][-+]?\\d\\d?)?");

  static int lineOf(Node node) {
    return node.getStartMark().map(it -> it.getLine() + 1).orElse(1);
  }

  String place() {
    return file + ":" + line;
  }

  InvalidInput invalid(String problem) {
    return new InvalidInput(
        place() + ": " + (path.isEmpty() ? "the document" : path) + " " + problem, "");
  }

  boolean isAbsent() {
    return node == null
        || (node instanceof ScalarNode scalar
            && scalar.isPlain()
            && scalar.isResolved()
            && NULLS.contains(scalar.getValue()));
  }

  boolean isMapping() {
    return node instanceof MappingNode;
  }

  Field required() {
    if (isAbsent()) {
      throw invalid("is missing");
    }
    return this;
  }

  /// Includes the keys that `<<` merges in.
  Map<String, Field> fields() {
    Map<String, Field> fields = new LinkedHashMap<>();
    if (isAbsent()) {
      return fields;
    }
    if (!(node instanceof MappingNode mapping) || mapping.isRecursive()) {
      throw invalid("must be a mapping that does not contain itself");
    }
    for (NodeTuple tuple : mapping.getValue()) {
      int keyLine = lineOf(tuple.getKeyNode());
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw new Field(file, keyLine, path, null).invalid("has a key that is not text");
      }
      Field field = child(key.getValue(), keyLine, tuple.getValueNode());
      if (fields.put(key.getValue(), field) != null) {
        throw field.invalid("occurs twice");
      }
    }
    if (fields.remove("<<") instanceof Field merged) {
      for (Field source : merged.isMapping() ? List.of(merged) : merged.list()) {
        new Field(file, source.line, path, source.node).fields().forEach(fields::putIfAbsent);
      }
    }
    return fields;
  }

  private Field child(String key, int keyLine, @Nullable Node value) {
    return new Field(file, keyLine, path.isEmpty() ? key : path + "." + key, value);
  }

  Field get(String key) {
    return fields().get(key) instanceof Field field ? field : child(key, line, null);
  }

  /// Rejects all other keys.
  Field only(String... keys) {
    fields()
        .forEach((key, field) -> {
          if (!Arrays.asList(keys).contains(key)) {
            throw field.invalid("is not a known field; allowed: " + String.join(", ", keys));
          }
        });
    return this;
  }

  List<Field> list() {
    if (isAbsent()) {
      return List.of();
    }
    if (!(node instanceof SequenceNode sequence) || sequence.isRecursive()) {
      throw invalid("must be a list that does not contain itself");
    }
    return sequence.getValue().stream().map(it -> new Field(file, lineOf(it), path, it)).toList();
  }

  List<String> names() {
    return list().stream().map(Field::name).toList();
  }

  String text() {
    if (!(required().node instanceof ScalarNode scalar)) {
      throw invalid("must be a single value");
    }
    if (!scalar.isResolved() && !scalar.getTag().getValue().startsWith(Tag.PREFIX)) {
      throw invalid("has a tag, which is not supported; quote a value that begins with !");
    }
    return scalar.getValue();
  }

  String text(String otherwise) {
    return isAbsent() ? otherwise : text();
  }

  String name() {
    if (text().isEmpty()) {
      throw invalid("is empty");
    }
    return text();
  }

  <T> T oneOf(Map<String, T> values) {
    T value = values.get(text());
    if (value == null) {
      throw invalid("must be one of " + String.join(", ", new TreeSet<>(values.keySet())));
    }
    return value;
  }

  /// A setting as Kafka takes it. Helm writes large numbers as `6.048e+08`.
  String setting() {
    if (node instanceof SequenceNode) {
      return String.join(",", names());
    }
    return node instanceof ScalarNode scalar && scalar.isPlain() && NUMBER.matcher(text()).matches()
        ? new BigDecimal(text().replace("_", "")).stripTrailingZeros().toPlainString()
        : text();
  }

  /// @return null if it is absent
  @Nullable Long count(long min, long max) {
    if (isAbsent()) {
      return null;
    }
    String text = setting();
    long count = COUNT.matcher(text).matches() ? Long.parseLong(text) : -1;
    if (count < min || count > max) {
      throw invalid("must be a whole number from " + min + " to " + max);
    }
    return count;
  }

  /// Adds the place to the errors of a parser that commands use too.
  <T> T parse(Function<String, T> parser) {
    String value = setting();
    try {
      return parser.apply(value);
    } catch (InvalidInput e) {
      throw invalid("is invalid: " + e.getMessage());
    }
  }
}
