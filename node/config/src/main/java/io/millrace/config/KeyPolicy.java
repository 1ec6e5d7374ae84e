package io.millrace.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;

/// What becomes of a property by its name: honoured, named in a warning, or refused.
///
/// Refused is what would leave the cluster less secure, less durable or less accessible than the
/// user asked for if it were ignored. The list shrinks as features arrive.
final class KeyPolicy {

  private KeyPolicy() {}

  private record Refusal(Predicate<String> when, String what) {}

  private static final Predicate<String> SET = value -> !value.isBlank();

  private static final Map<String, Refusal> REFUSED =
      Map.ofEntries(
          Map.entry(
              "remote.log.metadata.manager.class.name",
              new Refusal(
                  value ->
                      !value
                          .strip()
                          .equals(
                              RemoteLogManagerConfig
                                  .DEFAULT_REMOTE_LOG_METADATA_MANAGER_CLASS_NAME),
                  "the metadata of remote segments is kept in __remote_log_metadata only")),
          Map.entry(
              "security.providers", new Refusal(SET, "security providers are not supported")));

  /// Known to Kafka, but without effect here: threads and buffers that this design does not have,
  /// and features that are not there yet and harm nobody by their absence.
  private static final List<String> MEANINGLESS =
      List.of(
          "add.partitions.to.txn.",
          "background.threads",
          "controlled.shutdown.enable",
          "controller.socket.timeout.ms",
          "delete.records.purgatory.purge.interval.requests",
          "early.start.listeners",
          "fetch.purgatory.purge.interval.requests",
          "group.coordinator.background.threads",
          "group.coordinator.threads",
          "group.share.dlq.manager.class.name",
          "group.share.persister.class.name",
          "initial.broker.registration.timeout.ms",
          "kafka.metrics.",
          "log.cleaner.io.buffer.",
          "log.cleaner.threads",
          "log.dir.failure.timeout.ms",
          "log.initial.task.delay.ms",
          "log.preallocate",
          "metric.reporters",
          "metrics.",
          "num.io.threads",
          "num.network.threads",
          "num.replica.alter.log.dirs.threads",
          "producer.purgatory.purge.interval.requests",
          "queued.max.requests",
          "replica.socket.receive.buffer.bytes",
          "sasl.client.",
          "sasl.jaas.config",
          "server.max.startup.time.ms",
          "share.coordinator.threads",
          "share.fetch.purgatory.purge.interval.requests",
          "socket.connection.setup.timeout.",
          "socket.receive.buffer.bytes",
          "socket.send.buffer.bytes",
          "transaction.two.phase.commit.enable",
          "unstable.api.versions.enable");

  /// How settings of SASL mechanisms begin, behind the listener's name.
  static final List<String> MECHANISMS =
      List.of("plain.", "scram-sha-256.", "scram-sha-512.", "oauthbearer.", "gssapi.");

  /// What Kafka's authorizer reads, and nobody else.
  private static final Set<String> OF_AUTHORIZER =
      Set.of(
          StandardAuthorizer.SUPER_USERS_CONFIG,
          StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG);

  /// Whether `key` means something only where `authorizer.class.name` is set.
  static boolean isOfAuthorizer(String key) {
    return OF_AUTHORIZER.contains(key);
  }

  /// Why the node must not start with `key` set to `value`.
  static Optional<ConfigProblem> refusal(String key, String value) {
    Refusal refusal = REFUSED.get(withoutListener(key));
    if (refusal == null || !refusal.when.test(value)) {
      return Optional.empty();
    }
    return Optional.of(
        new ConfigProblem(
            key,
            value,
            refusal.what + ", and ignoring this property would be unsafe",
            "Remove the property, or wait for a version that has it"));
  }

  /// The name of a setting that may stand for one listener only.
  static String withoutListener(String key) {
    if (!key.startsWith("listener.name.")) {
      return key;
    }
    int end = key.indexOf('.', "listener.name.".length());
    return key.substring(end + 1);
  }

  /// The name of a listener's setting that may stand for one SASL mechanism only.
  static String withoutMechanism(String name) {
    return MECHANISMS.stream()
        .filter(name::startsWith)
        .findFirst()
        .map(mechanism -> name.substring(mechanism.length()))
        .orElse(name);
  }

  /// Whether setting `key`, which Kafka or one of its plugins knows, changes nothing here.
  static boolean isMeaningless(String key) {
    String name = key.toLowerCase(Locale.ROOT);
    if (name.startsWith("listener.name.")) {
      if (name.endsWith(".sasl.jaas.config")) {
        return false;
      }
      String ofListener = withoutMechanism(withoutListener(name));
      return ofListener.startsWith("ssl.")
              || ofListener.startsWith("sasl.")
              || ofListener.equals("principal.builder.class")
              || ofListener.equals("connections.max.reauth.ms")
          ? isMeaningless(ofListener)
          : !SocketLimits.isOfListener(key);
    }
    return !SettingCatalog.KEYS.containsKey(name)
        && MEANINGLESS.stream()
            .anyMatch(entry -> entry.endsWith(".") ? name.startsWith(entry) : name.equals(entry));
  }

  /// Whether `key` is none of Kafka's properties, nor of ours.
  static boolean isUnknown(String key) {
    return !AbstractKafkaConfig.CONFIG_DEF.names().contains(key)
        && !key.startsWith("config.providers.")
        && !key.startsWith("rsm.config.")
        && !key.startsWith("link.remote.")
        && !key.startsWith("rlmm.config.")
        && !key.startsWith("listener.name.")
        && !isOfAuthorizer(key)
        && !SettingCatalog.KEYS.containsKey(key)
        && !QuotaConfig.brokerQuotaConfigs().names().contains(key);
  }
}
