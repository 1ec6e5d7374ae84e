package io.millrace.config;

import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.journal.JournalSettings;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;

/// All node settings that Kafka lacks. The node reports other names as unknown, and the manual's
/// settings reference is generated from this catalog.
///
/// It adds to [ModuleKeys] the settings that have their own parsers, which validate them and supply
/// their defaults.
public final class SettingCatalog {
  public static final Map<String, ConfigDef.ConfigKey> KEYS =
      Collections.unmodifiableMap(definitions().configKeys());

  private SettingCatalog() {}

  private static ConfigDef definitions() {
    ConfigDef all = new ConfigDef(ModuleKeys.DEFINITIONS);
    add(
        all,
        MetricsAddress.KEY,
        Type.STRING,
        "",
        "The `host:port` of `/metrics` and the health probes.");
    storage(all);
    audit(all);
    balancer(all);
    console(all);
    openId(all);
    return all;
  }

  private static void storage(ConfigDef all) {
    add(
        all,
        JournalSettings.BYTES,
        Type.LONG,
        JournalSettings.DEFAULTS.bytes(),
        "The size of each log directory's journal, at least 65536. With 0, each partition"
            + " syncs its own files.");
    add(
        all,
        ScrubSettings.INTERVAL,
        Type.LONG,
        ScrubSettings.DEFAULTS.intervalMs(),
        "How often all stored batches are verified. 0 disables the scrub.");
    add(
        all,
        ScrubSettings.RATE,
        Type.LONG,
        ConfigDef.NO_DEFAULT_VALUE,
        "A limit on the node's scrub rate. If unset, the scrub reads as fast as its"
            + " interval requires.");
  }

  private static void audit(ConfigDef all) {
    var defaults = AuditSettings.of(Map.of());
    add(all, AuditSettings.FILE, Type.STRING, defaults.file(), "The audit log, as JSON lines.");
    add(
        all,
        AuditSettings.FILE_BYTES,
        Type.LONG,
        defaults.fileBytes(),
        "The size at which the audit log is rotated.");
    add(all, AuditSettings.FILES, Type.INT, defaults.files(), "The number of audit files to keep.");
    add(
        all,
        AuditSettings.TOPIC,
        Type.STRING,
        defaults.topic(),
        "An existing topic that receives the audit events.");
  }

  private static void balancer(ConfigDef all) {
    var defaults = BalancerSettings.of(Map.of());
    add(
        all,
        BalancerSettings.MODE,
        Type.STRING,
        defaults.mode().name().toLowerCase(Locale.ROOT),
        "`repair` replaces lost replicas, `automatic` also balances the cluster, and `advise` only logs"
            + " the balancing moves. Set it on all controllers, or as the default for all brokers.");
    add(
        all,
        BalancerSettings.REPAIR_AFTER,
        Type.INT,
        (int) defaults.repairAfterMs(),
        "How long a broker or a log directory must be down before its replicas are replaced.");
    add(
        all,
        BalancerSettings.MOVES,
        Type.INT,
        defaults.movesPerBroker(),
        "The number of replicas that a broker receives at a time, and the number that it sends. For repairs it sends three times as many.");
    add(
        all,
        BalancerSettings.BYTES,
        Type.LONG,
        ConfigDef.NO_DEFAULT_VALUE,
        "A limit on the total size of those replicas. A larger one moves alone.");
    add(
        all,
        BalancerSettings.CALM,
        Type.INT,
        (int) defaults.calmMs(),
        "How long the brokers must be stable before a balancing move.");
    add(
        all,
        BalancerSettings.INTERVAL,
        Type.INT,
        (int) defaults.intervalMs(),
        "How often disk usage and traffic are sampled.");
    add(
        all,
        BalancerSettings.FULL,
        Type.INT,
        defaults.fullPercent(),
        "Brokers above this disk usage are drained to 5 points below it, and none is"
            + " filled beyond that. 100 disables the limit.");
  }

  private static void console(ConfigDef all) {
    add(
        all,
        ConsoleSettings.LISTENER,
        Type.STRING,
        "",
        "The `host:port` of the console and the management API. It may equal"
            + " `metrics.listener`.");
    add(
        all,
        ConsoleSettings.READ_ONLY,
        Type.BOOLEAN,
        ConsoleSettings.of(Map.of()).readOnly(),
        "Rejects all changes on this listener.");
    add(
        all,
        ConsoleSettings.HOST_NAMES,
        Type.LIST,
        "",
        "Host names to accept, in addition to IP addresses and advertised names.");
    add(
        all,
        ConsoleSettings.CLUSTER_NAME,
        Type.STRING,
        "",
        "The display name. Defaults to the cluster id.");
    add(all, ConsoleSettings.MASKS, Type.LIST, "", "Masking rules, each as `TOPIC:WHERE=KIND`.");
    add(
        all,
        ConsoleSettings.READ_RATE,
        Type.LONG,
        ConsoleSettings.DEFAULT_READ_RATE,
        "The console's average read rate. Short searches are not throttled.");
    add(
        all,
        ConsoleSettings.REGISTRY,
        Type.LIST,
        "",
        "A schema registry with Confluent's REST API. Further URLs are used for failover.");
    add(
        all,
        ConsoleSettings.REGISTRY_USER,
        Type.PASSWORD,
        "",
        "Registry credentials, as `user:password`.");
    add(all, ConsoleSettings.REGISTRY_TOKEN, Type.PASSWORD, "", "A bearer token for the registry.");
  }

  private static void openId(ConfigDef all) {
    add(
        all,
        ConsoleSettings.OPENID_ISSUER,
        Type.STRING,
        "",
        "The provider's URL, which must equal the tokens' `iss` claim. `http://` is"
            + " allowed only on loopback.");
    add(all, ConsoleSettings.OPENID_CLIENT, Type.STRING, "", "The audience of the ID tokens.");
    add(
        all,
        ConsoleSettings.OPENID_SECRET,
        Type.PASSWORD,
        "",
        "Sent by HTTP Basic. A public client has none. PKCE is always used.");
    add(
        all,
        ConsoleSettings.OPENID_SCOPES,
        Type.LIST,
        "",
        "Scopes besides `openid`, such as `profile,email`.");
    add(
        all,
        ConsoleSettings.OPENID_CLAIM,
        Type.STRING,
        "",
        "The claim of the ID token that names the user. Defaults to"
            + " `sasl.oauthbearer.sub.claim.name` of the listener with OAUTHBEARER, usually"
            + " `sub`.");
  }

  private static void add(
      ConfigDef all, String name, Type type, Object defaultValue, String description) {
    all.define(name, type, defaultValue, ConfigDef.Importance.LOW, description);
  }
}
