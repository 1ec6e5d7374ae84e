package io.millrace.admin.change;

import io.millrace.admin.plan.Risk;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Carries consent in Kafka's requests. They have no field for it, but every tool can set its
/// `client.id`, and the audit log records it: `ops accept=loses-records,skips-records`.
public final class ClientConsent {
  private static final String MARKER = "accept=";
  private static final Pattern ADMIN =
      Pattern.compile("adminclient-\\d+|console-\\d+|millrace-cli");
  private static final Pattern BROKER = Pattern.compile("(management|forwarding)-\\d+");

  private ClientConsent() {}

  public static String accepting(String clientId, Collection<String> risks) {
    return risks.isEmpty() ? clientId : (clientId + " " + MARKER + String.join(",", risks)).strip();
  }

  /// Ignores other words, since a client id can be any text.
  public static List<String> accepted(String clientId) {
    int start = clientId.lastIndexOf(MARKER);
    List<String> words =
        start < 0 ? List.of() : List.of(clientId.substring(start + MARKER.length()).split("[, ]"));
    return Stream.of(Risk.Kind.values()).map(Risk.Kind::toString).filter(words::contains).toList();
  }

  /// Whether the id carries consent, or is the default of Kafka's admin client or a front end.
  public static boolean isAdminTool(String clientId) {
    return clientId.contains(MARKER) || ADMIN.matcher(clientId).matches();
  }

  /// Whether the request has passed a review that the user has seen: it carries consent, or comes
  /// from a command, the console or the HTTP API.
  public static boolean isFrontEnd(String clientId) {
    return isBroker(clientId) || (isAdminTool(clientId) && !clientId.matches("adminclient-\\d+"));
  }

  /// A broker's own request applies a change that it has reviewed, or copies offsets for a link.
  /// Those for a controller on another node carry the id of the forwarding connection.
  public static boolean isBroker(String clientId) {
    return BROKER.matcher(clientId).matches();
  }
}
