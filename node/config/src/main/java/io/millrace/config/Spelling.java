package io.millrace.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/// Finds the property that an unknown key was meant to be.
///
/// Kafka ignores keys that it does not know, since plugins read keys of their own. So a slip of the
/// hand costs what the property would have protected, and nobody is told.
final class Spelling {

  private Spelling() {}

  /// Where the property decides what a slip costs: who may do what, whether records survive, which
  /// cluster the node belongs to, and where its data lies.
  private static final List<String> GRAVE =
      List.of(
          "authorizer.class.name",
          "controller.listener.names",
          "controller.quorum.bootstrap.servers",
          "controller.quorum.voters",
          "default.replication.factor",
          "inter.broker.listener.name",
          "listener.security.protocol.map",
          "listeners",
          "log.dir",
          "log.dirs",
          "log.flush.interval.messages",
          "log.flush.interval.ms",
          "metadata.log.dir",
          "metrics.basic.",
          "metrics.bearer.",
          "metrics.ssl.",
          "min.insync.replicas",
          "node.id",
          "offsets.topic.min.isr",
          "offsets.topic.replication.factor",
          "principal.builder.class",
          "process.roles",
          "sasl.",
          "security.",
          "ssl.",
          "tier.encryption.key.file",
          "tier.encryption.required",
          "transaction.state.log.min.isr",
          "transaction.state.log.replication.factor",
          "unclean.leader.election.enable");

  private static final Pattern SEPARATORS = Pattern.compile("[\\s_.-]+");
  private static final Set<String> KNOWN = known();

  private static Set<String> known() {
    Set<String> names = new TreeSet<>(AbstractKafkaConfig.CONFIG_DEF.names());
    names.addAll(QuotaConfig.brokerQuotaConfigs().names());
    names.addAll(SettingCatalog.KEYS.keySet());
    return names;
  }

  /// The property that `key` nearly spells, or whose name for topics it is; empty where there is
  /// none, or `key` is one itself.
  static Optional<String> meant(String key) {
    if (KNOWN.contains(key)) {
      return Optional.empty();
    }
    String plain = plain(key);
    if (KNOWN.contains(plain)) {
      return Optional.of(plain);
    }
    Map<String, String> ofTopics = ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS;
    if (ofTopics.containsKey(plain)) {
      return Optional.of(ofTopics.get(plain));
    }
    return nearest(plain, KNOWN);
  }

  /// `key` in lower case, with a dot for every separator.
  static String plain(String key) {
    return SEPARATORS.matcher(key.strip().toLowerCase(Locale.ROOT)).replaceAll(".");
  }

  /// The name that differs least from `plain`, if the difference could be a typo.
  static Optional<String> nearest(String plain, Set<String> names) {
    String nearest = "";
    int least = slipsAllowed(plain) + 1;
    for (String name : names) {
      int distance = distance(plain, plain(name), least);
      if (distance < least) {
        least = distance;
        nearest = name;
      }
    }
    return nearest.isEmpty() ? Optional.empty() : Optional.of(nearest);
  }

  /// Whether a node must not start without the property that was meant.
  static boolean isGrave(String property) {
    return GRAVE.stream()
        .anyMatch(
            entry -> entry.endsWith(".") ? property.startsWith(entry) : property.equals(entry));
  }

  private static int slipsAllowed(String key) {
    return key.length() < 6 ? 0 : key.length() < 12 ? 1 : 2;
  }

  /// Letters to insert, drop, replace or swap with their neighbour; `limit` where it is not less.
  static int distance(String a, String b, int limit) {
    if (Math.abs(a.length() - b.length()) >= limit) {
      return limit;
    }
    int[] twoAbove = new int[b.length() + 1];
    int[] above = new int[b.length() + 1];
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      above[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(replaced, 1 + Math.min(above[j], row[j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          row[j] = Math.min(row[j], twoAbove[j - 2] + 1);
        }
      }
      int[] free = twoAbove;
      twoAbove = above;
      above = row;
      row = free;
    }
    return Math.min(above[b.length()], limit);
  }
}
