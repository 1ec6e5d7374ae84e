package io.millrace.connect.cdc.database;

import io.millrace.toolkit.CommandFailure;
import java.io.File;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The address of a database. Neither [#toString] nor an error message contains the password.
///
/// @param password empty if there is none
public record DatabaseUrl(
    Engine engine,
    String host,
    int port,
    String database,
    String user,
    String password,
    Map<String, String> parameters) {
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?:jdbc:)?(?<scheme>\\w+)(?:\\+\\w+)?://(?:(?<user>[^:/?]*)(?::(?<password>.*))?@)?"
              + "(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?/(?<database>[^/?]+)(?:\\?(?<query>.*))?");

  private static final Set<String> FILE_PARAMETERS =
      Set.of("sslrootcert", "sslcert", "sslkey", "trustStore");

  public static DatabaseUrl parse(String text) {
    Matcher url = SYNTAX.matcher(text.strip());
    if (!url.matches()) {
      throw invalid(
          "the database URL "
              + (!text.contains("://")
                  ? "has no scheme"
                  : text.matches(".*://.*/[^/?]+(\\?.*)?")
                      ? "has an invalid host or port"
                      : "has no database"));
    }
    Engine engine =
        switch (url.group("scheme").toLowerCase(Locale.ROOT)) {
          case "postgres", "postgresql" -> Engine.POSTGRESQL;
          case "mariadb", "mysql", "mysql2" -> Engine.MARIADB;
          default ->
              throw invalid("the database URL has the unsupported scheme " + url.group("scheme"));
        };
    Map<String, String> parameters = new TreeMap<>();
    if (url.group("query") != null) {
      for (String pair : url.group("query").split("&")) {
        String[] parts = pair.split("=", 2);
        parameters.put(parts[0], parts.length == 2 ? decode(parts[1]) : "");
      }
    }
    String user = Objects.requireNonNullElse(parameters.remove("user"), decode(url.group("user")));
    String password =
        Objects.requireNonNullElse(parameters.remove("password"), decode(url.group("password")));
    if (user.isEmpty()) {
      throw invalid("the database URL has no user");
    }
    parameters = UrlParameters.forDriver(engine, parameters);
    // The worker has another working directory.
    parameters.replaceAll((name, value) ->
        FILE_PARAMETERS.contains(name) && !value.isEmpty()
            ? new File(value).getAbsolutePath()
            : value);
    int port = url.group("port") == null ? engine.defaultPort : Integer.parseInt(url.group("port"));
    if (port < 1 || port > 0xFFFF) {
      throw invalid("the port must be between 1 and 65535");
    }
    return new DatabaseUrl(
        engine, url.group("host"), port, decode(url.group("database")), user, password, parameters);
  }

  /// The inverse of [#connectorProperties]. Empty for other types of connectors.
  public static Optional<DatabaseUrl> ofConnector(Map<String, String> config) {
    return Arrays.stream(Engine.values())
        .filter(engine ->
            Set.of(engine.connectorClass, engine.pluginClass())
                .contains(config.getOrDefault("connector.class", "")))
        .findFirst()
        .map(engine -> {
          Map<String, String> parameters = new TreeMap<>();
          engine.parameters.forEach(
              (name, key) -> parameters.compute(name, (_, _) -> config.get(key)));
          String port = config.getOrDefault("database.port", "");
          return new DatabaseUrl(
              engine,
              config.getOrDefault("database.hostname", ""),
              port.matches("\\d{1,5}") ? Integer.parseInt(port) : engine.defaultPort,
              config.getOrDefault("database.dbname", ""),
              config.getOrDefault("database.user", ""),
              "",
              parameters);
        });
  }

  /// Debezium's connection properties, without the password.
  public Map<String, String> connectorProperties() {
    Map<String, String> config = new TreeMap<>();
    config.put("connector.class", engine.connectorClass);
    config.put("database.hostname", host);
    config.put("database.port", String.valueOf(port));
    config.put("database.dbname", database);
    config.put("database.user", user);
    parameters.forEach((name, value) -> config.put(engine.parameters.get(name), value));
    return config;
  }

  public DatabaseUrl withPassword(String other) {
    return new DatabaseUrl(engine, host, port, database, user, other, parameters);
  }

  @Override
  public String toString() {
    return engine.id() + "://" + user + "@" + host + ":" + port + "/" + database;
  }

  private static String decode(@Nullable String part) {
    try {
      return part == null
          ? ""
          : URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw invalid("a % in the database URL must be written as %25");
    }
  }

  private static CommandFailure invalid(String message) {
    return CommandFailure.usage(
        message,
        "expected postgresql://USER@HOST[:PORT]/DATABASE or mariadb://USER@HOST[:PORT]/DATABASE");
  }
}
