package io.millrace.connect.cdc.database;

import io.millrace.toolkit.CommandFailure;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Translates the URL parameters of other drivers and frameworks into JDBC properties. An unknown
/// one is rejected, since it may demand security that the connection would lack.
final class UrlParameters {
  /// These configure an application's pool or session, and mean nothing for a capture.
  private static final Set<String> IGNORED =
      Set.of(
          "",
          "schema",
          "currentschema",
          "searchpath",
          "applicationname",
          "connecttimeout",
          "sockettimeout",
          "timeout",
          "connectionlimit",
          "pool",
          "pooltimeout",
          "pgbouncer",
          "statementcachesize",
          "targetsessionattrs",
          "keepalives",
          "charset",
          "encoding",
          "clientencoding",
          "characterencoding",
          "useunicode",
          "collation",
          "parsetime",
          "loc",
          "timezone",
          "servertimezone",
          "reconnect",
          "autoreconnect",
          "allowpublickeyretrieval");

  private static final Map<String, String> MYSQL_TLS_MODES =
      Map.of(
          "disabled",
          "disable",
          "required",
          "trust",
          "require",
          "trust",
          "verifyca",
          "verify-ca",
          "verifyidentity",
          "verify-full");

  private UrlParameters() {}

  static Map<String, String> forDriver(Engine engine, Map<String, String> given) {
    Map<String, String> properties = new TreeMap<>();
    given.forEach((name, value) -> {
      if (normalize(name).matches("(use)?ssl|tls") && value.matches("true|false")) {
        properties.putIfAbsent(
            property(engine, "sslmode"), value.equals("true") ? "verify-full" : "disable");
      } else if (!IGNORED.contains(normalize(name))) {
        properties.put(property(engine, name), value);
      }
    });
    properties.computeIfPresent(
        "sslMode", (_, mode) -> MYSQL_TLS_MODES.getOrDefault(normalize(mode), mode));
    return properties;
  }

  private static String property(Engine engine, String name) {
    return engine.parameters.keySet().stream()
        .filter(known -> normalize(known).equals(normalize(name)))
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.usage(
                "the database URL has the unsupported parameter " + name,
                "supported: user, password, "
                    + String.join(", ", new TreeSet<>(engine.parameters.keySet()))));
  }

  private static String normalize(String word) {
    return word.replaceAll("[_-]", "").toLowerCase(Locale.ROOT);
  }
}
