package io.millrace.toolkit.apply;

import io.millrace.admin.client.Futures;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.DeadlineAdmin;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/// Compares passwords by signing in, because no broker returns one.
final class SignIn {
  private static final int PARALLEL = 8;
  private static final int TIMEOUT_MS = 5_000;
  private static final Pattern LISTENER = Pattern.compile("\\s*([^:]+)://(.*):([1-9]\\d*)\\s*");

  private final Map<String, Object> config;

  /// The listener and mechanism pairs that have failed for another reason than the password.
  private final Set<String> useless = ConcurrentHashMap.newKeySet();

  /// The security protocols by bootstrap address.
  private final Map<String, String> listeners = new LinkedHashMap<>();

  /// Tries the caller's own listener, then those that a broker advertises. A caller that uses TLS
  /// sends nothing without it.
  SignIn(Map<String, Object> clientConfig, Config broker) {
    config = new HashMap<>(clientConfig);
    config.keySet().removeIf(key -> key.startsWith("sasl."));
    String own = String.valueOf(config.get("security.protocol")).toUpperCase(Locale.ROOT);
    if (own.startsWith("SASL")) {
      listeners.put(String.valueOf(config.get("bootstrap.servers")), own);
    }
    String protocols = "," + value(broker, "listener.security.protocol.map").replace(" ", "") + ",";
    String advertised = value(broker, "advertised.listeners");
    for (String text :
        (advertised.isEmpty() ? value(broker, "listeners") : advertised).split(",", -1)) {
      Matcher listener = LISTENER.matcher(text);
      for (String protocol :
          own.endsWith("SSL") ? List.of("SASL_SSL") : List.of("SASL_SSL", "SASL_PLAINTEXT")) {
        if (listener.matches()
            && !listener.group(2).isEmpty()
            && protocols.contains("," + listener.group(1) + ":" + protocol + ",")) {
          listeners.putIfAbsent(listener.group(2) + ":" + listener.group(3), protocol);
        }
      }
    }
  }

  private static String value(Config broker, String key) {
    return broker.get(key) instanceof ConfigEntry entry ? Objects.toString(entry.value(), "") : "";
  }

  /// @return by user name, whether the password is accepted; without the users that could not try
  Map<String, Boolean> test(Map<BackupItem.User, String> passwords, String clusterId) {
    Map<String, Boolean> results = new ConcurrentHashMap<>();
    Deadline deadline = Deadline.current();
    try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL)) {
      passwords.forEach((user, password) ->
          threads.execute(() -> {
            for (var listener : listeners.entrySet()) {
              if (!results.containsKey(user.name())) {
                attempt(user, password, listener, clusterId)
                    .ifPresent(it -> results.put(user.name(), it));
                deadline.renew();
              }
            }
          }));
    }
    return results;
  }

  private Optional<Boolean> attempt(
      BackupItem.User user, String password, Map.Entry<String, String> listener, String clusterId) {
    String id = listener.getKey() + " " + user.mechanism();
    if (useless.contains(id)) {
      return Optional.empty();
    }
    Map<String, Object> settings = new HashMap<>(config);
    settings.put("bootstrap.servers", listener.getKey());
    settings.put("security.protocol", listener.getValue());
    settings.put("client.id", "millrace-password-check");
    settings.put("sasl.mechanism", user.mechanism());
    settings.put(
        "sasl.jaas.config",
        "%s required username=%s password=%s;"
            .formatted(ScramLoginModule.class.getName(), quote(user.name()), quote(password)));
    try (Admin admin = DeadlineAdmin.create(settings)) {
      var cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS));
      if (clusterId.equals(Futures.get(cluster.clusterId()))) {
        return Optional.of(true);
      }
    } catch (SaslAuthenticationException _) {
      return Optional.of(false);
    } catch (KafkaException _) {
      // The listener is unreachable, or lacks the mechanism.
    }
    useless.add(id);
    return Optional.empty();
  }

  private static String quote(String text) {
    return '"'
        + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r")
        + '"';
  }
}
