package io.millrace.config;

import io.millrace.admin.report.UnreadableShard;
import io.millrace.config.builtin.Features;
import io.millrace.coordination.log.SkippedBatches;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.config.OwnProperties;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.LeaderReturnDelay;
import io.millrace.metadata.identity.MetadataRestores;
import io.millrace.network.http.UrlAuthority;
import io.millrace.runtime.budget.Budgets;
import io.millrace.security.ApplicationCas;
import io.millrace.security.certificate.CrlFile;
import io.millrace.spi.TopicGrowth;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;

/// Properties that Kafka does not have, and that other modules read: how the process logs, where
/// logs and metrics are sent, and the settings of features.
///
/// They are here so that a slip in them is found before the start, with all others.
public final class ModuleKeys {

  static final String PIPELINING = "replica.fetch.pipelining.enable";

  public static final String LOG_FORMAT = "log.format";
  public static final String LOG_FILE = "log.file";
  public static final String LOG_FILE_BYTES = "log.file.bytes";
  public static final String LOG_FILES = "log.files";

  /// How often metrics are sent.
  public static final String EXPORT_INTERVAL = "export.interval.ms";

  /// What the keys of each store begin with; `url`, `ssl.…` and its own words follow.
  public static final String ELASTIC = "export.elastic.";

  public static final String OTLP = "export.otlp.";

  private static final int DEFAULT_INTERVAL_MS = 10_000;

  /// All of them, typed as Kafka types its own.
  public static final ConfigDef DEFINITIONS = definitions();

  private ModuleKeys() {}

  /// Whether the setting may change while the node runs. None of these holds a secret.
  public static boolean isDynamic(String key) {
    return RebootstrapSettings.KEYS.contains(key)
        || key.equals(MetadataRestores.CONFIRMED)
        || BalancerSettings.DYNAMIC.contains(key);
  }

  public static boolean initializesAddedPartitions(Map<String, String> properties) {
    return Boolean.parseBoolean(properties.getOrDefault(TopicGrowth.ENABLE, "true").strip());
  }

  static BudgetSettings budgets(Map<String, ?> properties) {
    return new BudgetSettings(
        OwnProperties.number(properties, BudgetSettings.MIN_FREE, BudgetSettings.AUTOMATIC, -1),
        OwnProperties.number(
            properties, BudgetSettings.PRODUCER_STATE, BudgetSettings.AUTOMATIC, -1));
  }

  private static ConfigDef definitions() {
    ConfigDef all = Features.settings();
    MetricsSecurity.define(all);
    AddedTopicSettings.define(all);
    RebootstrapSettings.define(all);
    text(
        all,
        CrlFile.SETTING,
        "",
        null,
        "A PEM or DER file with certificate revocation lists, for all TLS listeners. It is read again when it changes.");
    text(
        all,
        ApplicationCas.LOCATION,
        "",
        null,
        "A PEM file of further CAs, such as another cluster's, for the listeners that nodes do not"
            + " use. Their certificates are rejected if they name a super user.");
    text(
        all,
        LOG_FORMAT,
        "text",
        ValidString.in("text", "ecs", "kafka"),
        "The format of the application log. `ecs` is JSON in the Elastic Common Schema,"
            + " and `kafka` is Kafka's layout.");
    text(
        all, LOG_FILE, "", null, "The application log. If unset, the node logs to standard error.");
    all.define(
        LOG_FILE_BYTES,
        Type.LONG,
        100L << 20,
        Range.between(4_096, 1L << 40),
        Importance.LOW,
        "The size at which `log.file` is rotated.");
    all.define(
        UnreadableShard.SKIP_SETTING,
        Type.LIST,
        "",
        (key, value) -> SkippedBatches.parse(key, (List<?>) value),
        Importance.LOW,
        "Unreadable batches that coordinators skip when loading, each as"
            + " `TOPIC-PARTITION@OFFSET`.");
    all.define(
        MetadataRestores.CONFIRMED,
        Type.INT,
        0,
        Range.atLeast(0),
        Importance.LOW,
        "Resumes retention and compaction after the metadata restore with this number."
            + " Effective only as a dynamic default for all brokers.");
    budget(
        all,
        BudgetSettings.MIN_FREE,
        "Producers are refused below this free space. -1 means 1/16 of the volume, at"
            + " most 128 MiB. 0 disables the limit.");
    budget(
        all,
        BudgetSettings.PRODUCER_STATE,
        "The heap budget for producer state. -1 means a quarter of the heap.");
    budget(
        all,
        Budgets.MAX_BYTES,
        "The heap budget for all state that clients create. -1 means 60 % of the heap beyond 48 MiB, and at least a third of it.");
    all.define(
        PIPELINING,
        Type.BOOLEAN,
        true,
        Importance.LOW,
        "Whether this broker's followers request pipelined fetches and replication in frames.");
    all.define(
        LeaderReturnDelay.KEY,
        Type.INT,
        LeaderReturnDelay.DEFAULT_MS,
        Range.atLeast(0),
        Importance.LOW,
        "How long a restarted broker waits for its preferred leaderships, so that clients can"
            + " learn its address. Failovers do not wait. Set it on brokers and controllers.");
    all.define(
        TopicGrowth.ENABLE,
        Type.BOOLEAN,
        true,
        Importance.LOW,
        "Whether groups that read a topic start its added partitions at offset 0, regardless of `auto.offset.reset`.");
    all.define(
        LOG_FILES,
        Type.INT,
        10,
        Range.between(1, 1_000),
        Importance.LOW,
        "The number of application log files to keep.");
    all.define(
        EXPORT_INTERVAL,
        Type.INT,
        DEFAULT_INTERVAL_MS,
        Range.between(1_000, 3_600_000),
        Importance.LOW,
        "How often metrics are exported.");
    ConfigDef elastic = store("An Elasticsearch or OpenSearch server");
    text(elastic, "user", "", null, "The user for HTTP Basic authentication.");
    secret(elastic, "password", "The password for HTTP Basic authentication.");
    secret(elastic, "api.key", "An API key, instead of a user and password.");
    all.embed(ELASTIC, "", 0, elastic);
    ConfigDef otlp = store("An OpenTelemetry collector");
    secret(otlp, "headers", "HTTP headers, as comma-separated `name=value` pairs.");
    text(
        otlp,
        "resource.attributes",
        "",
        null,
        "Resource attributes, as comma-separated `name=value` pairs.");
    all.embed(OTLP, "", 0, otlp);
    return all;
  }

  private static ConfigDef store(String receiver) {
    ConfigDef store = new ConfigDef();
    text(
        store,
        "url",
        "",
        LambdaValidator.with(
            (key, value) -> checkUrl(key, String.valueOf(value)),
            () -> "http://host:port or https://host:port"),
        receiver + " that receives logs and metrics.");
    SslConfigs.addClientSslSupport(store);
    return store;
  }

  private static void text(
      ConfigDef into,
      String key,
      String unset,
      ConfigDef.@Nullable Validator validator,
      String description) {
    into.define(key, Type.STRING, unset, validator, Importance.LOW, description);
  }

  private static void budget(ConfigDef into, String key, String description) {
    into.define(
        key,
        Type.LONG,
        BudgetSettings.AUTOMATIC,
        Range.between(-1, 1L << 40),
        Importance.LOW,
        description);
  }

  private static void secret(ConfigDef into, String key, String description) {
    into.define(key, Type.PASSWORD, "", Importance.LOW, description);
  }

  private static void checkUrl(String key, String value) {
    if (value.isBlank()) {
      return;
    }
    try {
      URI url = new URI(value.strip());
      boolean web =
          "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
      UrlAuthority authority = UrlAuthority.of(url).orElse(null);
      if (!web || authority == null || url.getRawQuery() != null || url.getFragment() != null) {
        throw new ConfigException(key, value, "must be an HTTP(S) URL without query or fragment");
      }
      if (authority.userInfo() != null) {
        throw new ConfigException(
            key, "[hidden]", "set the user and password in their own properties");
      }
    } catch (URISyntaxException e) {
      throw new ConfigException(key, value, String.valueOf(e.getMessage()));
    }
  }
}
