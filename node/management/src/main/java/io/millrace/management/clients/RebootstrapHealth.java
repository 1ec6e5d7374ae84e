package io.millrace.management.clients;

import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.config.EffectiveConfig;
import io.millrace.config.RebootstrapSettings;
import java.util.List;
import java.util.Objects;

/// Reports the settings that disconnect applications. Millrace's commands are exempt from them, so
/// no other check notices one that was left after the switch of a link.
final class RebootstrapHealth {
  private RebootstrapHealth() {}

  static List<Problem> problems(int brokerId, EffectiveConfig config) {
    return RebootstrapSettings.KEYS.stream()
        .filter(key -> !Objects.toString(config.values().originals().get(key), "").isBlank())
        .map(key ->
            Problem.of(
                ProblemKind.CLIENTS_DISCONNECTED,
                "broker " + brokerId + " disconnects the clients that " + key + " selects",
                "if they have moved, or should use this cluster, "
                    + removal(brokerId, config, key)))
        .toList();
  }

  private static String removal(int brokerId, EffectiveConfig config, String key) {
    if (config.brokerProperties().containsKey(key)) {
      return "run: millrace config unset broker " + brokerId + " " + key;
    }
    return config.clusterProperties().containsKey(key)
        ? "run: millrace config unset broker default " + key
        : "remove it from the node's configuration, and restart the node";
  }
}
