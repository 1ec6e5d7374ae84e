package io.millrace.toolkit.apply;

import io.millrace.admin.acl.AccessQuery;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.log.config.SystemTopics;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Subject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// What a run must not take away: the topics that other software manages, and the access of the
/// nodes and of the caller.
final class Protection {
  /// Those of Kafka Streams, Connect, MirrorMaker and schema registries, and Millrace's own.
  private static final Pattern INTERNAL =
      Pattern.compile(
          "_.*|.*-(changelog|repartition|subscription-(registration|response).*-topic)"
              + "|.*connect.*[-.](configs?|offsets?|status)|(.*\\.)?heartbeats"
              + "|(mm2-.*|.*\\.checkpoints)\\.internal|.*"
              + Pattern.quote(LinkReport.SIDE_TOPIC_SUFFIX));

  private final ClusterView view;
  private final Supplier<Config> broker;
  private final Set<String> nodes = new HashSet<>();
  private final Set<String> administrators = new HashSet<>();
  private final Set<String> deadLetterTopics = new HashSet<>();
  private final Map<String, Optional<Boolean>> superUsers = new HashMap<>();
  private boolean hasClusterAcls;

  /// @param broker the settings of any broker; empty if they are not readable
  Protection(ClusterView view, Manifest manifest, Supplier<Config> broker) {
    this.view = view;
    this.broker = broker;
    for (BackupItem item : view.items.values()) {
      if (item instanceof Acl acl && acl.resourceType() == ResourceType.CLUSTER) {
        hasClusterAcls = true;
        if (allows(acl, AclOperation.CLUSTER_ACTION)) {
          nodes.add(Subject.user(acl.principal()));
        }
        if (allows(acl, AclOperation.ALTER) || allows(acl, AclOperation.ALTER_CONFIGS)) {
          administrators.add(Subject.user(acl.principal()));
        }
      }
    }
    for (BackupItem item : manifest.items().values()) {
      if (item instanceof BackupItem.Setting it && it.key().equals(DeadLetterSettings.TOPIC)) {
        deadLetterTopics.add(it.value().strip());
      }
    }
  }

  private static boolean allows(Acl acl, AclOperation operation) {
    return acl.permission() == AclPermissionType.ALLOW
        && (acl.operation() == operation || acl.operation() == AclOperation.ALL);
  }

  /// Whether a topic stays as it is, even if a file declares it.
  boolean isReadOnly(String topic) {
    return SystemTopics.contains(topic) || view.isMirror(topic);
  }

  /// Whether the files need not declare an item: it is no drift, and is never deleted.
  boolean isExempt(BackupItem item) {
    if (item instanceof BackupItem.Topic topic) {
      return isReadOnly(topic.name())
          || INTERNAL.matcher(topic.name()).matches()
          || deadLetterTopics.contains(topic.name())
          || topic.name().equals(setting("audit.log.topic"));
    }
    return item instanceof BackupItem.User user && isSuperUser(user.name()).orElse(false);
  }

  /// Why an item is not deleted, although it is drift; null if it may be.
  @Nullable String keeps(BackupItem item) {
    if (item instanceof Acl acl && acl.permission() == AclPermissionType.ALLOW) {
      String user = Subject.user(acl.principal());
      return user.equals("*") && (nodes.contains(user) || administrators.contains(user))
          ? "the nodes or you may need it"
          : dependent(user, false);
    }
    return item instanceof BackupItem.User user ? dependent(user.name(), true) : null;
  }

  /// The risk that a step locks out the nodes or the caller; null if it has none.
  @Nullable Risk risk(Step step) {
    String reason = null;
    if (step.item() instanceof BackupItem.User user && step.action() == Step.Action.CHANGE) {
      reason = dependent(user.name(), true);
    } else if (step.item() instanceof Acl acl && step.action() == Step.Action.CREATE) {
      boolean onCluster = acl.resourceType() == ResourceType.CLUSTER;
      String user = Subject.user(acl.principal());
      if (acl.permission() == AclPermissionType.DENY) {
        reason = onCluster && user.equals("*") ? "it denies everybody" : dependent(user, false);
      } else if (onCluster
          && !hasClusterAcls
          && view.caller instanceof String caller
          && !isSuperUser(caller).orElse(true)) {
        reason = "you are no super user, and the first ACL on the cluster excludes all others";
      }
    }
    return reason == null
        ? null
        : Risk.of(
                Risk.Kind.LOSES_ACCESS,
                step.item().describe(),
                "It can end access: " + reason + ".")
            .requiringConsent();
  }

  /// Who depends on the rights or the password of a user. Where a broker does not tell, each user
  /// counts that could be the one.
  private @Nullable String dependent(String user, boolean password) {
    if (user.equals(view.caller)) {
      return "this is your own user";
    }
    if (view.caller == null && administrators.contains(user)) {
      return "this may be your own user";
    }
    boolean mayBeNode =
        nodes.contains(user) || (password && isSuperUser(user).orElseGet(this::nodesMayUseScram));
    return mayBeNode ? "a node may use this user" : null;
  }

  private boolean nodesMayUseScram() {
    return broker.get().entries().isEmpty()
        || Stream.of("inter.broker", "controller")
            .anyMatch(it -> setting("sasl.mechanism." + it + ".protocol").startsWith("SCRAM"));
  }

  private String setting(String key) {
    return view.may(AclOperation.DESCRIBE_CONFIGS)
            && broker.get().get(key) instanceof ConfigEntry it
        ? Objects.toString(it.value(), "")
        : "";
  }

  /// Empty without an authorizer, and on Apache Kafka.
  private Optional<Boolean> isSuperUser(String user) {
    if (!view.hasAuthorizer || !view.may(AclOperation.DESCRIBE)) {
      return Optional.empty();
    }
    return superUsers.computeIfAbsent(
        user,
        _ -> {
          Deadline.current().renew();
          var query =
              new AccessQuery(Subject.USER + user, "alter", "cluster", Resource.CLUSTER_NAME, null);
          return Optional.ofNullable(view.call(AccessQuery.OPERATION, query))
              .map(AccessQuery.Decision::superUser);
        });
  }
}
