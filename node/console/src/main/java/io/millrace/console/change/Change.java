package io.millrace.console.change;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.console.call.Visitor;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// What somebody has changed, as a line of the audit log tells it.
///
/// @param who the user, without its type
/// @param type of what was changed, as ACLs call it
record Change(
    long at,
    String who,
    @Nullable String from,
    String what,
    @JsonIgnore String type,
    @JsonIgnore String name) {

  /// Null for a line that is cut off, or tells of something else.
  static @Nullable Change of(String line) {
    try {
      JsonNode event = JSON.readTree(line);
      if (!event.path("event").asText().equals("change")
          || !event.path("result").asText().equals("NONE")) {
        return null;
      }
      String user = event.path("user").asText();
      return new Change(
          Instant.parse(event.path("time").asText()).toEpochMilli(),
          user.substring(user.indexOf(':') + 1),
          event.path("address").asText(null),
          sentence(event),
          event.path("resource").asText(),
          event.path("name").asText());
    } catch (JsonProcessingException | DateTimeParseException _) {
      return null;
    }
  }

  private static String sentence(JsonNode event) {
    String name =
        event.path("resource").asText().toLowerCase(Locale.ROOT)
            + " "
            + event.path("name").asText();
    String what = event.path("what").asText();
    String more = what.isEmpty() ? "" : ": " + what;
    return switch (event.path("request").asText()) {
      case "CreateTopics" -> "Created " + name + more;
      case "DeleteTopics", "DeleteGroups" -> "Deleted " + name + more;
      case "IncrementalAlterConfigs", "AlterConfigs" -> "Set " + what + " of " + name;
      case "CreateAcls" -> "Added a rule for " + name + more;
      case "DeleteAcls" -> "Removed a rule for " + name + more;
      default -> "Changed " + name + more;
    };
  }

  /// Whether the visitor may know of what was changed. The sentence names it.
  boolean isSeenBy(Visitor visitor) {
    return switch (type) {
      case "TOPIC" -> visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
      case "GROUP" -> visitor.may(AclOperation.DESCRIBE, ResourceType.GROUP, name);
      default -> true;
    };
  }
}
