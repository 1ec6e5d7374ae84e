package io.millrace.server.audit;

import io.millrace.security.Caller;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One line of the audit log: names and values, in their order.
final class AuditEvent {
  /// Clients choose some of the values. What is longer is cut.
  private static final int MOST_CHARACTERS = 2_000;

  private final StringBuilder json = new StringBuilder(200);

  /// @param kind `sign-in`, `refusal`, `change` or `lost`
  AuditEvent(long wallMs, int nodeId, String kind) {
    json.append("{\"time\":\"").append(Instant.ofEpochMilli(wallMs)).append('"');
    json.append(",\"node\":").append(nodeId);
    with("event", kind);
  }

  /// A name that is null is left out.
  AuditEvent with(String name, @Nullable String value) {
    if (value != null) {
      json.append(",\"").append(name).append("\":\"");
      escape(value);
      json.append('"');
    }
    return this;
  }

  AuditEvent with(String name, long value) {
    json.append(",\"").append(name).append("\":").append(value);
    return this;
  }

  AuditEvent from(InetAddress address, String listener) {
    return with("address", address.getHostAddress()).with("listener", listener);
  }

  AuditEvent by(Caller caller) {
    return with("user", caller.principal().toString())
        .from(caller.address(), caller.listener().value())
        .with("client", caller.clientId())
        .with("request", caller.api().name);
  }

  /// The line without its end.
  String line() {
    return json.append('}').toString();
  }

  /// What a terminal or a log viewer would obey becomes an escape: control characters, and those
  /// that reverse the direction of writing. So does half a character, which no file could hold.
  private void escape(String value) {
    for (int at = 0; at < Math.min(value.length(), MOST_CHARACTERS); at++) {
      char each = value.charAt(at);
      boolean pair =
          Character.isHighSurrogate(each)
              && at + 1 < value.length()
              && Character.isLowSurrogate(value.charAt(at + 1));
      if (pair) {
        json.append(each).append(value.charAt(++at));
      } else if (each == '"' || each == '\\') {
        json.append('\\').append(each);
      } else if (isUnsafe(each)) {
        json.append(String.format(Locale.ROOT, "\\u%04x", (int) each));
      } else {
        json.append(each);
      }
    }
    if (value.length() > MOST_CHARACTERS) {
      json.append('…');
    }
  }

  private static boolean isUnsafe(char each) {
    return switch (Character.getType(each)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }
}
