package io.millrace.admin.recovery;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.metadata.identity.CertificateId;
import io.millrace.metadata.limit.PrefixLimit;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// One unit of a [Backup]. A restore creates it if it is absent, and never changes it otherwise.
public sealed interface BackupItem {
  /// Identifies the item for people, without secrets.
  String describe();

  /// @param credential salt, iterations and SCRAM keys, encrypted
  record User(String name, String mechanism, String credential) implements BackupItem {
    public User {
      requirePresent(name, mechanism, credential);
    }

    @Override
    public String describe() {
      return "user " + name + " (" + mechanism + ")";
    }
  }

  record Acl(
      String principal,
      String host,
      AclPermissionType permission,
      AclOperation operation,
      ResourceType resourceType,
      PatternType patternType,
      String resource)
      implements BackupItem {
    public Acl {
      requirePresent(principal, host, permission, operation, resourceType, patternType, resource);
    }

    public static List<Acl> all(MetadataImage image) {
      return image.acls().acls().values().stream()
          .map(acl ->
              new Acl(
                  acl.principal(),
                  acl.host(),
                  acl.permissionType(),
                  acl.operation(),
                  acl.resourceType(),
                  acl.patternType(),
                  acl.resourceName()))
          .toList();
    }

    public static Acl of(AclBinding acl) {
      AccessControlEntry entry = acl.entry();
      ResourcePattern pattern = acl.pattern();
      return new Acl(
          entry.principal(),
          entry.host(),
          entry.permissionType(),
          entry.operation(),
          pattern.resourceType(),
          pattern.patternType(),
          pattern.name());
    }

    public AclBinding binding() {
      return new AclBinding(
          new ResourcePattern(resourceType, resource, patternType),
          new AccessControlEntry(principal, host, operation, permission));
    }

    @Override
    public String describe() {
      return String.join(
          " ",
          "ACL",
          permission.name(),
          principal,
          "from",
          host,
          operation.name(),
          patternType.name(),
          resourceType.name(),
          resource);
    }
  }

  record Quota(List<Entity> entity, String key, double value) implements BackupItem {
    /// @param name null for the default
    public record Entity(String type, @Nullable String name) {
      public Entity {
        requireNonNull(type);
      }

      @Override
      public String toString() {
        return type + " " + (name == null ? "<default>" : name);
      }
    }

    public Quota {
      requirePresent(entity, key);
    }

    public static List<Quota> all(MetadataImage image) {
      List<Quota> quotas = new ArrayList<>();
      image
          .clientQuotas()
          .entities()
          .forEach((entity, values) ->
              values
                  .quotas()
                  .forEach((key, value) -> quotas.add(of(entity.entries(), key, value))));
      return quotas;
    }

    /// @param names by entity type
    public static Quota of(
        Map<String, ? extends @Nullable String> names, String key, double value) {
      var parts =
          new TreeSet<>(names.keySet()).stream().map(type -> new Entity(type, names.get(type)));
      return new Quota(parts.toList(), key, value);
    }

    public ClientQuotaEntity quotaEntity() {
      Map<String, @Nullable String> names = new HashMap<>();
      entity.forEach(part -> names.put(part.type(), part.name()));
      return new ClientQuotaEntity(names);
    }

    @Override
    public String describe() {
      return "quota " + key + " of " + entity;
    }
  }

  /// The limits of the topics whose names begin with `prefix`. Null stands for no limit.
  record Limit(
      String prefix,
      @Nullable Long maxPartitions,
      @Nullable Integer minReplicas,
      @Nullable Long maxDiskBytes)
      implements BackupItem {
    public Limit {
      requirePresent(prefix);
    }

    public static Limit of(String prefix, PrefixLimit limit) {
      return new Limit(prefix, limit.maxPartitions(), limit.minReplicas(), limit.maxDiskBytes());
    }

    public static List<Limit> all(MetadataImage image) {
      return PrefixLimit.TABLE.rows(image).entrySet().stream()
          .map(row -> of(row.getKey(), row.getValue()))
          .toList();
    }

    /// @throws InvalidRequestException if no cluster accepts it
    public void validate() {
      if (!prefix.matches("[a-zA-Z0-9._-]{1,249}")) {
        throw new InvalidRequestException(
            "A prefix is the start of a topic name: 1 to 249 letters, digits or . _ - without a wildcard.");
      }
      if (prefix.equals("_") || prefix.startsWith("__")) {
        throw new InvalidRequestException("The prefixes of internal topics cannot have limits.");
      }
      if ((maxPartitions != null && maxPartitions < 0)
          || (maxDiskBytes != null && maxDiskBytes < 0)
          || (minReplicas != null && (minReplicas < 1 || minReplicas > Short.MAX_VALUE))) {
        throw new InvalidRequestException(
            "A limit cannot be negative, and min_replicas must be from 1 to 32767.");
      }
    }

    public boolean isEmpty() {
      return maxPartitions == null && minReplicas == null && maxDiskBytes == null;
    }

    /// Replaces the prefix's row in that image. Without any limit, it removes the row.
    public Put put(MetadataImage image) {
      return PrefixLimit.TABLE.put(
          image,
          prefix,
          isEmpty() ? null : new PrefixLimit(maxPartitions, minReplicas, maxDiskBytes));
    }

    /// As `millrace quota set` takes them.
    public String values() {
      return ((maxPartitions == null ? "" : " max_partitions=" + maxPartitions)
              + (minReplicas == null ? "" : " min_replicas=" + minReplicas)
              + (maxDiskBytes == null ? "" : " max_disk_bytes=" + maxDiskBytes))
          .strip();
    }

    @Override
    public String describe() {
      return "limits of prefix " + prefix;
    }
  }

  /// A dynamic setting of all brokers, a group or a client metrics subscription.
  record Setting(
      ConfigResource.Type type, String resource, String key, String value, boolean encrypted)
      implements BackupItem {
    public Setting {
      requirePresent(type, resource, key, value);
      if (!covers(new ConfigResource(type, resource))) {
        throw new InvalidRequestException("A backup has no separate settings of this resource.");
      }
    }

    public static boolean covers(ConfigResource resource) {
      return switch (resource.type()) {
        case BROKER -> resource.isDefault();
        case GROUP, CLIENT_METRICS -> true;
        case TOPIC, BROKER_LOGGER, UNKNOWN -> false;
      };
    }

    public boolean isBrokerDefault() {
      return type == ConfigResource.Type.BROKER;
    }

    @Override
    public String describe() {
      return type.name().toLowerCase(Locale.ROOT)
          + " "
          + (isBrokerDefault() ? "default" : resource)
          + ": setting "
          + key;
    }
  }

  record Topic(
      String name, String id, int partitions, int replicas, SortedMap<String, String> settings)
      implements BackupItem {
    public Topic {
      requirePresent(name, id, settings);
    }

    /// Whether a setting belongs to the topic's definition. Those of a throttle name broker ids.
    public static boolean isPortable(String key) {
      return !key.endsWith(".replication.throttled.replicas");
    }

    public boolean isTiered() {
      return Boolean.parseBoolean(
          settings.getOrDefault(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "").strip());
    }

    @Override
    public String describe() {
      return "topic " + name;
    }
  }

  /// A committed offset, or the start offset of a share group.
  ///
  /// @param leaderEpoch of the partition at the backup. The group has read no record of a later one
  record Offset(
      String group,
      boolean share,
      TopicPartition partition,
      String topicId,
      int leaderEpoch,
      long offset,
      String metadata)
      implements BackupItem {
    public Offset {
      requirePresent(group, partition, topicId, metadata);
    }

    @Override
    public String describe() {
      return "offset of group " + group + " in " + partition;
    }
  }

  /// A revoked certificate.
  ///
  /// @param subject empty if it is unknown
  /// @param copied true if a link has copied it from another cluster
  record Revocation(
      String serial,
      String issuer,
      String subject,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean copied)
      implements BackupItem {
    public Revocation {
      requirePresent(serial, issuer, subject);
    }

    public static List<Revocation> all(MetadataImage image) {
      Stream<Revocation> copies =
          CertificateId.COPIED.rows(image).entrySet().stream()
              .filter(row -> !CertificateId.REVOKED.contains(image, row.getKey()))
              .map(row ->
                  new Revocation(
                      row.getKey().serial(), row.getKey().issuer(), row.getValue(), true));
      return Stream.concat(
              CertificateId.REVOKED.rows(image).entrySet().stream()
                  .map(row ->
                      new Revocation(
                          row.getKey().serial(), row.getKey().issuer(), row.getValue(), null)),
              copies)
          .toList();
    }

    public MetadataTable<CertificateId, String> table() {
      return Boolean.TRUE.equals(copied) ? CertificateId.COPIED : CertificateId.REVOKED;
    }

    public CertificateId id() {
      return CertificateId.parse(serial, issuer);
    }

    @Override
    public String describe() {
      return ("revocation of certificate " + serial + " " + subject).strip();
    }
  }

  /// The JSON parser does not check the fields of nested records.
  private static void requirePresent(Object... fields) {
    for (Object field : fields) {
      requireNonNull(field, "a field is missing");
    }
  }
}
