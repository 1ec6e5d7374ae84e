package io.millrace.toolkit.manifest;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.recovery.BackupItem;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// What an item belongs to: a topic, a group, or the credentials, ACLs or quotas of a user. Files
/// declare whole subjects, and callers see whole subjects.
public record Subject(Kind kind, String name) {
  public static final String USER = "User:";

  public enum Kind {
    USERS("password of"),
    ACLS("ACLs of"),
    QUOTAS("quotas of"),
    LIMITS("limits of prefix"),
    TOPICS("topic"),
    GROUPS("settings of group");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    /// The field of a [Scope].
    public String key() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Subject of(BackupItem item) {
    return switch (item) {
      case BackupItem.Topic topic -> new Subject(Kind.TOPICS, topic.name());
      case BackupItem.Setting setting -> new Subject(Kind.GROUPS, setting.resource());
      case BackupItem.User user -> new Subject(Kind.USERS, user.name());
      case BackupItem.Acl acl -> new Subject(Kind.ACLS, user(acl.principal()));
      case BackupItem.Quota quota -> ofQuota(quota.quotaEntity().entries());
      case BackupItem.Limit limit -> new Subject(Kind.LIMITS, limit.prefix());
      case BackupItem.Offset _, BackupItem.Revocation _ ->
          throw new IllegalArgumentException(item.describe());
    };
  }

  static Subject ofQuota(Map<String, @Nullable String> entity) {
    return new Subject(
        Kind.QUOTAS,
        entity.get(ClientQuotaEntity.USER) instanceof String user ? user : QuotaWords.who(entity));
  }

  /// Principals of other types keep their type.
  public static String user(String principal) {
    return principal.startsWith(USER) ? principal.substring(USER.length()) : principal;
  }

  @Override
  public String toString() {
    return kind.label + " " + name;
  }
}
