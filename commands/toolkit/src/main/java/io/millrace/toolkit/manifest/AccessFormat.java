package io.millrace.toolkit.manifest;

import io.millrace.admin.acl.AclWords;
import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// ACL rules and quotas in Strimzi's words, in both directions.
final class AccessFormat {
  private static final Map<String, AclOperation> OPERATIONS = words(AclOperation.values(), true);
  private static final Map<String, ResourceType> TYPES = words(ResourceType.values(), false);
  private static final Map<String, AclPermissionType> PERMISSIONS =
      words(AclPermissionType.values(), false);
  private static final Map<String, PatternType> PATTERNS =
      Map.of("literal", PatternType.LITERAL, "prefix", PatternType.PREFIXED);

  private static final List<String> CLIENT_QUOTAS =
      List.of(
          "producer_byte_rate",
          "consumer_byte_rate",
          "request_percentage",
          "controller_mutation_rate");

  private AccessFormat() {}

  private static <E extends Enum<E>> Map<String, E> words(E[] values, boolean capital) {
    return Stream.of(values)
        .filter(it -> !it.name().matches("ANY|UNKNOWN"))
        .collect(Collectors.toMap(it -> camel(it.name(), capital), it -> it));
  }

  /// `TRANSACTIONAL_ID` as `transactionalId`.
  static String camel(String name, boolean capital) {
    var text = new StringBuilder();
    for (String word : name.toLowerCase(Locale.ROOT).split("[_-]", -1)) {
      boolean raised = capital || !text.isEmpty();
      text.append(
          raised ? word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1) : word);
    }
    return text.toString();
  }

  static void readAcls(String principal, Field rules, Manifest manifest) {
    for (Field rule : rules.list()) {
      rule.only("resource", "operations", "operation", "type", "host");
      Field resource = rule.get("resource").required().only("type", "name", "patternType");
      ResourceType type = resource.get("type").oneOf(TYPES);
      boolean cluster = type == ResourceType.CLUSTER;
      Field pattern = resource.get("patternType");
      Field permission = rule.get("type");
      Field single = rule.get("operation");
      List<Field> operations = rule.get("operations").list();
      if (single.isAbsent() == operations.isEmpty()) {
        throw rule.invalid("needs either operations or operation in each rule");
      }
      for (Field operation : single.isAbsent() ? operations : List.of(single)) {
        manifest.add(
            new Acl(
                principal,
                rule.get("host").text(AclWords.ANYWHERE),
                permission.isAbsent() ? AclPermissionType.ALLOW : permission.oneOf(PERMISSIONS),
                operation.oneOf(OPERATIONS),
                type,
                cluster || pattern.isAbsent() ? PatternType.LITERAL : pattern.oneOf(PATTERNS),
                cluster ? Resource.CLUSTER_NAME : resource.get("name").name()),
            rule);
      }
    }
  }

  /// One rule for the operations that differ in nothing else.
  static List<Map<String, Object>> writeAcls(List<Acl> acls) {
    Map<Map<String, Object>, List<String>> rules = new LinkedHashMap<>();
    for (Acl acl : acls) {
      Map<String, Object> resource = Json.object("type", camel(acl.resourceType().name(), false));
      if (acl.resourceType() != ResourceType.CLUSTER) {
        resource.put("name", acl.resource());
        resource.put(
            "patternType", acl.patternType() == PatternType.LITERAL ? "literal" : "prefix");
      }
      Map<String, Object> rule = Json.object("resource", resource);
      if (acl.permission() == AclPermissionType.DENY) {
        rule.put("type", "deny");
      }
      if (!acl.host().equals(AclWords.ANYWHERE)) {
        rule.put("host", acl.host());
      }
      rules.computeIfAbsent(rule, _ -> new ArrayList<>()).add(camel(acl.operation().name(), true));
    }
    List<Map<String, Object>> written = new ArrayList<>();
    rules.forEach((rule, operations) -> {
      written.add(new LinkedHashMap<>(rule));
      written.getLast().put("operations", operations);
    });
    return written;
  }

  static void readQuotas(Map<String, @Nullable String> entity, Field quotas, Manifest manifest) {
    List<String> keys =
        entity.containsKey(ClientQuotaEntity.IP)
            ? List.of("connection_creation_rate")
            : CLIENT_QUOTAS;
    quotas.only(keys.stream().map(key -> camel(key, false)).toArray(String[]::new));
    for (String key : keys) {
      Field value = quotas.get(camel(key, false));
      if (!value.isAbsent()) {
        manifest.add(Quota.of(entity, key, value.parse(it -> QuotaWords.amount(key, it))), value);
      }
    }
    manifest.whole.add(Subject.ofQuota(entity));
  }

  static Map<String, Object> writeQuotas(List<Quota> quotas) {
    Map<String, Object> values = new LinkedHashMap<>();
    for (Quota quota : quotas) {
      Object whole = ManifestWriter.scalar(Counts.plain(quota.value()));
      values.put(camel(quota.key(), false), whole instanceof Long ? whole : (Object) quota.value());
    }
    return values;
  }
}
