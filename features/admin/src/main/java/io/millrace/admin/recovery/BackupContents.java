package io.millrace.admin.recovery;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.recovery.BackupItem.Offset;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.recovery.BackupItem.Revocation;
import io.millrace.admin.recovery.BackupItem.Setting;
import io.millrace.admin.recovery.BackupItem.Topic;
import io.millrace.admin.recovery.BackupItem.User;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/// The items of a backup, or some of them.
///
/// @param revocations omitted if empty, since release 0.7 rejects unknown parameters
/// @param limits likewise, for release 0.8
public record BackupContents(
    List<User> users,
    List<Acl> acls,
    List<Quota> quotas,
    List<Setting> settings,
    List<Topic> topics,
    List<Offset> offsets,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Revocation> revocations,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Limit> limits) {
  /// The request of a change is one protocol string of at most 32,767 bytes.
  private static final int PART_BYTES = 30_000;

  public BackupContents {
    users = List.copyOf(users);
    acls = List.copyOf(acls);
    quotas = List.copyOf(quotas);
    settings = List.copyOf(settings);
    topics = List.copyOf(topics);
    offsets = List.copyOf(offsets);
    revocations = List.copyOf(Objects.requireNonNullElse(revocations, List.of()));
    limits = List.copyOf(Objects.requireNonNullElse(limits, List.of()));
  }

  public static BackupContents of(List<? extends BackupItem> items) {
    return new BackupContents(
        select(items, User.class),
        select(items, Acl.class),
        select(items, Quota.class),
        select(items, Setting.class),
        select(items, Topic.class),
        select(items, Offset.class),
        select(items, Revocation.class),
        select(items, Limit.class));
  }

  private static <T> List<T> select(List<? extends BackupItem> items, Class<T> type) {
    return items.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /// Whether the item protects or configures topics, and so is restored before them.
  public static boolean precedesTopics(BackupItem item) {
    return switch (item) {
      case Revocation _, User _, Acl _, Quota _, Limit _ -> true;
      case Setting setting -> setting.isBrokerDefault();
      case Topic _, Offset _ -> false;
    };
  }

  /// In the order of a restore. A group's settings may name a topic.
  public List<BackupItem> items() {
    return Stream.of(revocations, users, acls, quotas, limits, topics, settings, offsets)
        .<BackupItem>flatMap(List::stream)
        .sorted(Comparator.comparing(item -> !precedesTopics(item)))
        .toList();
  }

  public BackupContents filter(Predicate<BackupItem> selected) {
    return of(items().stream().filter(selected).toList());
  }

  /// Splits the items into requests, in the order of a restore.
  public List<BackupContents> parts() {
    List<List<BackupItem>> parts = new ArrayList<>();
    int free = 0;
    for (List<BackupItem> unit : units()) {
      if (unit.stream().mapToInt(BackupContents::bytes).sum() > free) {
        free = 0;
      }
      for (BackupItem item : unit) {
        int bytes = bytes(item);
        if (bytes > free) {
          parts.add(new ArrayList<>());
          free = PART_BYTES;
        }
        parts.getLast().add(item);
        free -= bytes;
      }
    }
    return parts.stream().map(BackupContents::of).toList();
  }

  private static int bytes(BackupItem item) {
    return Utils.utf8Length(ApiJson.write(item)) + 1;
  }

  /// The settings of a resource may be valid only together, so they share a part if they fit one.
  private List<List<BackupItem>> units() {
    List<List<BackupItem>> units = new ArrayList<>();
    for (BackupItem item : items()) {
      if (!(item instanceof Setting next
          && !units.isEmpty()
          && units.getLast().getLast() instanceof Setting last
          && last.resource().equals(next.resource()))) {
        units.add(new ArrayList<>());
      }
      units.getLast().add(item);
    }
    return units;
  }

  /// The items by the name of their kind.
  public Map<String, List<? extends BackupItem>> byKind() {
    Map<String, List<? extends BackupItem>> kinds = new LinkedHashMap<>();
    kinds.put("topics", topics);
    kinds.put("settings", settings);
    kinds.put("acls", acls);
    kinds.put("users", users);
    kinds.put("quotas", quotas);
    kinds.put("offsets", offsets);
    kinds.put("revocations", revocations);
    kinds.put("limits", limits);
    return kinds;
  }
}
