package io.millrace.cli.environment;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The TLS settings that Bitnami's image derives from `KAFKA_TLS_*` and its certificate folder.
/// Explicit settings win.
final class BitnamiTls {
  private static final String TYPE = "KAFKA_TLS_TYPE";
  private static final String PASSWORD = "KAFKA_CERTIFICATE_PASSWORD";
  private static final String TRUST_STORE = "KAFKA_TLS_TRUSTSTORE_FILE";

  private final Map<String, String> values = new TreeMap<>();
  private final BitnamiFiles files;

  BitnamiTls(Variables variables, BitnamiFiles files) {
    this.files = files;
    for (String name : List.of(TYPE, PASSWORD, TRUST_STORE)) {
      variables.take(name).ifPresent(value -> values.put(name, value));
    }
    for (String name : List.copyOf(variables.remaining().keySet())) {
      if (name.matches("KAFKA_TLS_(.+_)?CLIENT_AUTH")) {
        variables.take(name).ifPresent(value -> values.put(name, value));
      }
    }
  }

  boolean isSet() {
    return !values.isEmpty();
  }

  void apply(Map<String, String> properties) {
    Map<String, String> listeners = ListenerProtocols.of(properties);
    listeners.values().removeIf(protocol -> !protocol.endsWith("ssl"));
    if (listeners.isEmpty()) {
      return;
    }
    properties.putIfAbsent(
        "ssl.client.auth", values.getOrDefault("KAFKA_TLS_CLIENT_AUTH", "required"));
    for (String listener : listeners.keySet()) {
      String own = values.get("KAFKA_TLS_" + listener.toUpperCase(Locale.ROOT) + "_CLIENT_AUTH");
      if (own != null) {
        properties.putIfAbsent("listener.name." + listener + ".ssl.client.auth", own);
      }
    }
    String type = values.getOrDefault(TYPE, "JKS").toUpperCase(Locale.ROOT);
    if (!hasStore(properties, "keystore")) {
      addKeyStore(properties, type);
    }
    if (!hasStore(properties, "truststore")) {
      Path store = file("kafka.truststore." + type.toLowerCase(Locale.ROOT));
      properties.putIfAbsent("ssl.truststore.type", type);
      properties.put("ssl.truststore.location", values.getOrDefault(TRUST_STORE, store.toString()));
    }
    String password = values.get(PASSWORD);
    if (password != null) {
      properties.putIfAbsent("ssl.key.password", password);
      if (!type.equals("PEM")) {
        properties.putIfAbsent("ssl.keystore.password", password);
        properties.putIfAbsent("ssl.truststore.password", password);
      }
    }
  }

  private static boolean hasStore(Map<String, String> properties, String store) {
    return properties.keySet().stream()
        .anyMatch(key -> key.matches("(listener\\..*)?ssl\\." + store + "\\.(location|cert.*)"));
  }

  private void addKeyStore(Map<String, String> properties, String type) {
    properties.putIfAbsent("ssl.keystore.type", type);
    if (type.equals("PEM")) {
      properties.put("ssl.keystore.key", Variables.read(TYPE, file("kafka.keystore.key")));
      properties.put(
          "ssl.keystore.certificate.chain", Variables.read(TYPE, file("kafka.keystore.pem")));
    } else {
      properties.put("ssl.keystore.location", file("kafka.keystore.jks").toString());
    }
  }

  private Path file(String name) {
    return files.resolve("certs/" + name);
  }
}
