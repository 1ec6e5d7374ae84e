package io.millrace.toolkit.manifest;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Turns items into the documents that [ManifestReader] reads. They contain no password.
public final class ManifestWriter {
  private static final Pattern WHOLE = Pattern.compile("0|-?[1-9]\\d{0,17}");
  private static final Pattern KUBERNETES_NAME =
      Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");

  private final Map<String, List<Map<String, Object>>> files = new LinkedHashMap<>();

  private ManifestWriter() {}

  /// @return the documents by file name, in a stable order
  public static Map<String, List<Map<String, Object>>> write(
      Scope scope, Collection<BackupItem> items) {
    var writer = new ManifestWriter();
    Map<String, Object> spec = Json.object("clusterIds", scope.clusterIds());
    scope.patterns().forEach((kind, patterns) -> spec.put(kind.key(), new ArrayList<>(patterns)));
    SortedMap<String, BackupItem> sorted = new TreeMap<>();
    items.forEach(item -> sorted.put(item.describe(), item));
    var contents = BackupContents.of(List.copyOf(sorted.values()));
    contents.topics().forEach(writer::topic);
    by(contents.settings(), BackupItem.Setting::resource).forEach(writer::group);
    contents.limits().forEach(writer::limit);
    writer.access(contents);
    // Last, so that an interrupted export cannot be used with `--prune`.
    writer.add("scope", "Scope", "export", spec);
    return writer.files;
  }

  public static String yaml(List<Map<String, Object>> documents) {
    var settings =
        DumpSettings.builder()
            .setSchema(new CoreSchema())
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setExplicitStart(true)
            .setSplitLines(false)
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .build();
    return new Dump(settings).dumpAllToString(documents.iterator());
  }

  private static <T> SortedMap<String, List<T>> by(List<T> items, Function<T, String> key) {
    return items.stream().collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
  }

  private void add(String file, String kind, String name, Map<String, Object> spec) {
    boolean strimzi = kind.equals("KafkaTopic") || kind.equals("KafkaUser");
    files
        .computeIfAbsent(file + ".yaml", _ -> new ArrayList<>())
        .add(
            Json.object(
                "apiVersion",
                strimzi ? ManifestReader.STRIMZI + "v1" : ManifestReader.MILLRACE,
                "kind",
                kind,
                "metadata",
                Json.object("name", name),
                "spec",
                spec));
  }

  /// The name itself if Kubernetes allows it.
  private static String resourceName(String name) {
    String letters = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return KUBERNETES_NAME.matcher(name).matches()
        ? name
        : "%.200s-%08x".formatted(letters, name.hashCode()).replaceFirst("^-+", "");
  }

  private static Map<String, Object> named(String key, String name) {
    return resourceName(name).equals(name) ? Json.object() : Json.object(key, name);
  }

  static Object scalar(String value) {
    if (WHOLE.matcher(value).matches()) {
      return Long.valueOf(value);
    }
    return value.matches("true|false") ? Boolean.valueOf(value) : value;
  }

  private void topic(BackupItem.Topic topic) {
    Map<String, Object> spec = named("topicName", topic.name());
    spec.putAll(Json.object("partitions", topic.partitions(), "replicas", topic.replicas()));
    Map<String, Object> config = new TreeMap<>();
    topic.settings().forEach((key, value) -> config.put(key, scalar(value)));
    if (!config.isEmpty()) {
      spec.put("config", config);
    }
    add("topics", "KafkaTopic", resourceName(topic.name()), spec);
  }

  private void group(String id, List<BackupItem.Setting> settings) {
    Map<String, Object> spec = named("groupId", id);
    Map<String, Object> config = new TreeMap<>();
    settings.forEach(it -> config.put(it.key(), scalar(it.value())));
    spec.put("config", config);
    add("groups", "KafkaGroup", resourceName(id), spec);
  }

  private void limit(BackupItem.Limit limit) {
    Map<String, Object> spec = Json.object("prefix", limit.prefix());
    Optional.ofNullable(limit.maxPartitions()).ifPresent(it -> spec.put("maxPartitions", it));
    Optional.ofNullable(limit.minReplicas()).ifPresent(it -> spec.put("minReplicas", it));
    Optional.ofNullable(limit.maxDiskBytes()).ifPresent(it -> spec.put("maxDiskBytes", it));
    add("limits", "KafkaTopicLimit", resourceName(limit.prefix()), spec);
  }

  /// What no `KafkaUser` can express becomes a `KafkaAcl` or a `KafkaQuota`.
  private void access(BackupContents contents) {
    SortedMap<String, Map<String, Object>> users = new TreeMap<>();
    Function<String, Map<String, Object>> user =
        name -> users.computeIfAbsent(name, _ -> Json.object());
    for (BackupItem.User it : contents.users()) {
      String type = it.mechanism().toLowerCase(Locale.ROOT);
      user.apply(it.name()).put("authentication", Json.object("type", type));
    }
    by(contents.acls(), BackupItem.Acl::principal)
        .forEach((principal, acls) -> {
          var rules = AccessFormat.writeAcls(acls);
          if (principal.matches("User:[^*].*")) {
            user.apply(Subject.user(principal))
                .put("authorization", Json.object("type", "simple", "acls", rules));
          } else {
            var spec = Json.object("principal", principal, "acls", rules);
            add("acls", "KafkaAcl", resourceName(principal), spec);
          }
        });
    for (var quotas : by(contents.quotas(), it -> it.entity().toString()).values()) {
      Map<String, @Nullable String> entity = quotas.getFirst().quotaEntity().entries();
      if (entity.size() == 1 && entity.get(ClientQuotaEntity.USER) instanceof String name) {
        user.apply(name).put("quotas", AccessFormat.writeQuotas(quotas));
        continue;
      }
      Map<String, Object> spec = Json.object();
      entity.forEach((type, name) ->
          spec.put(
              AccessFormat.camel(type, false),
              Objects.requireNonNullElse(name, ManifestReader.DEFAULT_ENTITY)));
      spec.put("quotas", AccessFormat.writeQuotas(quotas));
      add("quotas", "KafkaQuota", resourceName(QuotaWords.who(entity)), spec);
    }
    users.forEach((name, spec) -> {
      boolean tls = name.matches("CN=[^,]+") && !spec.containsKey("authentication");
      Map<String, Object> all =
          tls ? Json.object("authentication", Json.object("type", "tls-external")) : Json.object();
      all.putAll(spec);
      add("users", "KafkaUser", tls ? name.substring("CN=".length()) : name, all);
    });
  }
}
