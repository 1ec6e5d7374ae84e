package io.millrace.server.rights;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// The rows of `rights.txt`, which says what they mean.
public final class RightsTable {

  /// What needs no right at all.
  public static final Set<ApiKeys> FREE =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
          ApiKeys.PUSH_TELEMETRY);

  private static final String CLOSED = "closed";
  private static final String WITHOUT = "without ";
  private static final String SAYS = "says ";

  /// Which of a node's listeners is asked.
  public enum Listener {
    BROKER,
    CONTROLLER
  }

  /// One row on one listener.
  ///
  /// @param missing in the order asked for, with `~` where a refusal is not logged
  public record Row(
      Listener listener,
      ApiKeys api,
      short version,
      List<String> missing,
      String answer,
      String request) {

    /// Whether there is no answer, but the end of the connection.
    public boolean closes() {
      return answer.equals(CLOSED);
    }

    /// What the answer must not tell, and tells who has all rights; empty where the row is not
    /// about that.
    public String hidden() {
      return answer.startsWith(WITHOUT) ? answer.substring(WITHOUT.length()) : "";
    }

    /// Whether an answer is what the row says.
    public boolean fits(AbstractResponse response) {
      String text = response.data().toString();
      return !hidden().isEmpty()
          ? !text.contains(hidden())
          : answer.startsWith(SAYS)
              ? text.contains(answer.substring(SAYS.length()))
              : response
                  .errorCounts()
                  .containsKey(Errors.valueOf(answer + "_AUTHORIZATION_FAILED"));
    }

    @Override
    public String toString() {
      return listener + " " + api + " v" + version + " without " + missing + ": " + answer;
    }
  }

  private RightsTable() {}

  /// @param text of `rights.txt`
  public static List<Row> rows(String text) {
    List<Row> rows = new ArrayList<>();
    List<Listener> listeners = List.of(Listener.values());
    String api = "";
    String request = "";
    for (String line : text.lines().toList()) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      if (!line.contains("|")) {
        listeners = List.of(Listener.valueOf(line.trim()));
        continue;
      }
      String[] cells = line.split("\\|", -1);
      api = cells[0].isBlank() ? api : cells[0].trim();
      request = cells[3].isBlank() ? request : cells[3].trim();
      String[] versioned = api.split(" ");
      String missing = cells[1].trim();
      for (Listener listener : listeners) {
        rows.add(
            new Row(
                listener,
                ApiKeys.valueOf(versioned[0]),
                Short.parseShort(versioned[1]),
                missing.equals("-") ? List.of() : List.of(missing.split(", ")),
                cells[2].trim(),
                request));
      }
    }
    return rows;
  }
}
