package io.millrace.console.change;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.admin.config.SettingUnits;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A successful `change` event of the audit log. Missing fields are empty.
record ChangeEvent(
    long at,
    int node,
    String user,
    String address,
    String listener,
    String client,
    String request,
    String id,
    String resource,
    String name,
    String what,
    String unset,
    String before) {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern SETTING = Pattern.compile("(?<!\\S)([a-z][a-z.]+)=(\\d+)(?!\\S)");
  private static final Pattern OFFSET = Pattern.compile("(\\d{1,9})=(-?\\d+)");

  /// Null for a line that is cut off, or holds another event.
  static @Nullable ChangeEvent of(String line) {
    try {
      JsonNode event = line.contains("\"change\"") ? JSON.readTree(line) : JSON.missingNode();
      UnaryOperator<String> field = name -> event.path(name).asText();
      if (!field.apply("event").equals("change") || !field.apply("result").equals("NONE")) {
        return null;
      }
      return new ChangeEvent(
          Instant.parse(field.apply("time")).toEpochMilli(),
          event.path("node").asInt(),
          field.apply("user"),
          field.apply("address"),
          field.apply("listener"),
          field.apply("client"),
          field.apply("request"),
          field.apply("id"),
          field.apply("resource"),
          field.apply("name"),
          field.apply("what"),
          field.apply("unset"),
          field.apply("before"));
    } catch (JsonProcessingException | DateTimeParseException _) {
      return null;
    }
  }

  /// Writes `retention.ms=604800000` as the commands take it: `retention.ms=7d`.
  static String withUnits(String settings) {
    return SETTING
        .matcher(settings)
        .replaceAll(it ->
            SettingUnits.display(it.group(1), it.group(2)) instanceof String value
                ? it.group(1) + "=" + value.replace(" ", "")
                : it.group());
  }

  boolean isTrim() {
    return request.equals("DeleteRecords") && what.startsWith("records {") && what.endsWith("}");
  }

  /// Both events as one, if they trim different partitions of a topic for the same client.
  @Nullable ChangeEvent withTrim(ChangeEvent other) {
    if (!isTrim()
        || !List.of(user, address, client, name)
            .equals(List.of(other.user, other.address, other.client, other.name))) {
      return null;
    }
    Map<Integer, String> offsets = new TreeMap<>();
    for (MatchResult it : OFFSET.matcher(what + other.what).results().toList()) {
      if (offsets.put(Integer.valueOf(it.group(1)), it.group(2)) != null) {
        return null;
      }
    }
    String both = "records " + offsets;
    return new ChangeEvent(
        at, node, user, address, listener, client, request, id, resource, name, both, unset,
        before);
  }

  String sentence() {
    String target =
        (resource.toLowerCase(Locale.ROOT)
                + " "
                + (name.isEmpty() && resource.equals("BROKER") ? "default" : name))
            .strip();
    String more = what.isEmpty() ? "" : ": " + what;
    return switch (request) {
      case "CreateTopics" -> "Created " + target + withUnits(more);
      case "DeleteTopics", "DeleteGroups" -> "Deleted " + target + more;
      case "IncrementalAlterConfigs", "AlterConfigs", "AlterClientQuotas" ->
          withUnits(values()) + " of " + target;
      case "DeleteRecords" ->
          isTrim()
              ? "Trimmed "
                  + target
                  + " to "
                  + OFFSET
                      .matcher(what)
                      .results()
                      .map(it -> name + "-" + it.group().replace("=-1", "=end"))
                      .collect(Collectors.joining(", "))
              : "Changed " + target + more;
      case "OffsetCommit", "AlterShareGroupOffsets" ->
          "Reset the offsets of "
              + target
              + what.replaceFirst("^offsets( \\{)?", ": ").replaceFirst("(^: |})$", "");
      case "OffsetDelete", "DeleteShareGroupOffsets" -> "Deleted offsets of " + target;
      case "CreateAcls" -> "Added a rule for " + target + more;
      case "DeleteAcls" -> "Removed a rule for " + target + more;
      default -> "Changed " + target + more;
    };
  }

  private String values() {
    // Release 0.8 has no field for an unset, but omits only its value and that of a broker.
    String removed =
        unset.isEmpty() && !what.contains("=") && !resource.equals("BROKER") ? what : unset;
    String set =
        what.endsWith(removed) ? what.substring(0, what.length() - removed.length()).strip() : what;
    if (removed.isEmpty()) {
      return "Set " + set;
    }
    return set.isEmpty() ? "Unset " + removed : "Set " + set + " and unset " + removed;
  }
}
