package io.millrace.cli.environment;

import static io.millrace.cli.environment.ListenerProtocols.entries;

import io.millrace.toolkit.CommandFailure;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The JAAS settings and SCRAM users that Bitnami's image derives from its user variables. Unlike
/// that image, it has no default password. Explicit settings and a mounted JAAS file win.
final class BitnamiSasl {
  private static final String MECHANISMS = "sasl.enabled.mechanisms";

  // Passwords by user name. A node has at most one user for each of its roles.
  private final Map<String, String> clients = new LinkedHashMap<>();
  private final Map<String, String> broker;
  private final Map<String, String> controller;
  private final boolean hasJaasFile;

  BitnamiSasl(Variables variables, BitnamiFiles files) {
    hasJaasFile = Files.exists(files.resolve("kafka_jaas.conf"));
    broker = nodeUser(variables, "KAFKA_INTER_BROKER", "user");
    controller = nodeUser(variables, "KAFKA_CONTROLLER", "controller_user");
    List<String> passwords =
        variables.take("KAFKA_CLIENT_PASSWORDS").map(BitnamiSasl::split).orElse(List.of());
    List<String> names =
        variables
            .take("KAFKA_CLIENT_USERS")
            .map(BitnamiSasl::split)
            .orElse(passwords.isEmpty() ? List.of() : List.of("user"));
    if (names.size() != passwords.size()) {
      throw CommandFailure.usage(
          "KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS differ in length",
          "list one password for each user");
    }
    for (int i = 0; i < names.size(); i++) {
      clients.put(names.get(i), passwords.get(i));
    }
  }

  private static List<String> split(String list) {
    return List.of(list.strip().split("[,;\\s]+"));
  }

  private static Map<String, String> nodeUser(Variables variables, String prefix, String usual) {
    Optional<String> name = variables.take(prefix + "_USER");
    Optional<String> password = variables.take(prefix + "_PASSWORD");
    if (name.isPresent() && password.isEmpty()) {
      throw CommandFailure.usage(prefix + "_USER has no password", "set " + prefix + "_PASSWORD");
    }
    return password.map(secret -> Map.of(name.orElse(usual), secret)).orElse(Map.of());
  }

  /// Adds the settings of all SASL listeners, and returns the SCRAM users that they need.
  List<ScramUser> apply(Map<String, String> properties) {
    if (clients.isEmpty() && broker.isEmpty() && controller.isEmpty()) {
      return List.of();
    }
    properties.putIfAbsent(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
    ListenerProtocols.of(properties)
        .forEach((listener, protocol) -> {
          if (protocol.startsWith("sasl_")) {
            configure(listener, properties);
          }
        });
    Set<ScramUser> users = new LinkedHashSet<>();
    addScram(users, entries(properties, MECHANISMS), clients);
    addScram(users, entries(properties, "sasl.mechanism.inter.broker.protocol"), broker);
    return List.copyOf(users);
  }

  private static void addScram(
      Set<ScramUser> users, List<String> mechanisms, Map<String, String> passwords) {
    for (String mechanism : mechanisms) {
      if (mechanism.startsWith("scram-")) {
        passwords.forEach((name, password) ->
            users.add(new ScramUser(mechanism.toUpperCase(Locale.ROOT), name, password)));
      }
    }
  }

  private void configure(String listener, Map<String, String> properties) {
    String prefix = "listener.name." + listener + ".";
    Map<String, String> login = Map.of();
    Map<String, String> accepted = new LinkedHashMap<>(clients);
    if (entries(properties, "controller.listener.names").contains(listener)) {
      login = controller;
      accepted.clear();
      properties.putIfAbsent(
          prefix + MECHANISMS,
          properties.computeIfAbsent("sasl.mechanism.controller.protocol", _ -> "PLAIN"));
    } else if (entries(properties, "inter.broker.listener.name").contains(listener)
        || entries(properties, "security.inter.broker.protocol").contains(listener)) {
      login = broker;
    }
    if (hasJaasFile) {
      return;
    }
    accepted.putAll(login);
    String enabled = properties.containsKey(prefix + MECHANISMS) ? prefix + MECHANISMS : MECHANISMS;
    for (String mechanism : entries(properties, enabled)) {
      String key = prefix + mechanism + ".sasl.jaas.config";
      if (mechanism.equals("plain")) {
        properties.putIfAbsent(key, jaas("plain.PlainLoginModule", login, accepted));
      } else if (mechanism.startsWith("scram-")) {
        properties.putIfAbsent(key, jaas("scram.ScramLoginModule", login, Map.of()));
      }
    }
  }

  private static String jaas(
      String module, Map<String, String> login, Map<String, String> accepted) {
    var text = new StringBuilder("org.apache.kafka.common.security." + module + " required");
    login.forEach((name, password) ->
        text.append(" username=" + quote(name) + " password=" + quote(password)));
    accepted.forEach(
        (name, password) -> text.append(" " + quote("user_" + name) + "=" + quote(password)));
    return text + ";";
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }
}
