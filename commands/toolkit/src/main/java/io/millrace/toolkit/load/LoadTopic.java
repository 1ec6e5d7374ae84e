package io.millrace.toolkit.load;

import io.millrace.admin.text.ShellCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.DisposableTopics;
import io.millrace.toolkit.client.Failures;
import java.security.SecureRandom;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// The topic of one load. Its name ends in 64 random bits, and it is deleted only if this object
/// has asked for its creation. Thread-safe: a shutdown hook may delete it at any time.
final class LoadTopic {
  private static final String ACL_REMEDY =
      "ask for Create, Write, Read and Delete on a prefix, and name it with --topic-prefix";
  private static final Set<AclOperation> NEEDED =
      EnumSet.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE);

  private final Admin admin;
  private final String name;
  private boolean mayExist;
  private boolean isClosed;

  LoadTopic(Admin admin, String prefix) {
    this.admin = admin;
    name = prefix + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }

  String name() {
    return name;
  }

  synchronized void create(int partitions, int replicas, Map<String, String> overrides) {
    Map<String, String> settings = new HashMap<>();
    settings.put("cleanup.policy", "delete");
    settings.put("min.insync.replicas", Integer.toString(Math.min(2, replicas)));
    // Frees the disks even if this process is killed.
    settings.put("retention.ms", Long.toString(TimeUnit.HOURS.toMillis(1)));
    if (overrides.getOrDefault("cleanup.policy", "").contains("compact")
        && !overrides.containsKey("max.compaction.lag.ms")) {
      // A record that is compacted before it is read would count as lost.
      settings.put("min.compaction.lag.ms", "60000");
    }
    settings.putAll(overrides);
    if (isClosed) {
      throw CommandFailure.failed("the load was stopped", "");
    }
    mayExist = true;
    try {
      DisposableTopics.create(
          admin, new NewTopic(name, partitions, (short) replicas).configs(settings));
    } catch (CommandFailure e) {
      // After a time-out, the request may still take effect.
      mayExist = e.getCause() instanceof RetriableException;
      throw switch (e.getCause()) {
        case TopicExistsException _ ->
            CommandFailure.failed(e.message(), "run the command again; the topic is left alone");
        case AuthorizationException _ -> CommandFailure.failed(e.message(), ACL_REMEDY);
        case null, default -> e;
      };
    }
  }

  /// Empty while the broker that responds knows no leader of the topic.
  ///
  /// @throws CommandFailure if the user could not write, read or delete it
  Optional<TopicDescription> describe() {
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    var described = admin.describeTopics(List.of(name), options).topicNameValues();
    if (Failures.failedWith(UnknownTopicOrPartitionException.class, described, name)) {
      return Optional.empty();
    }
    TopicDescription topic = Failures.await("topic " + name, described, name);
    // Not every broker reports the operations.
    Set<AclOperation> allowed = Objects.requireNonNullElse(topic.authorizedOperations(), Set.of());
    if (allowed.contains(AclOperation.DESCRIBE) && !allowed.containsAll(NEEDED)) {
      throw CommandFailure.failed(
          "not authorized for %s on topic %s"
              .formatted(NEEDED.stream().filter(each -> !allowed.contains(each)).toList(), name),
          ACL_REMEDY);
    }
    return Optional.of(topic)
        .filter(_ ->
            topic.partitions().stream()
                .anyMatch(each -> each.leader() != null && !each.leader().isEmpty()));
  }

  /// Returns whether it has deleted the topic. Afterwards none is created.
  synchronized boolean delete() {
    isClosed = true;
    if (!mayExist) {
      return false;
    }
    mayExist = false;
    var deleted = admin.deleteTopics(List.of(name)).topicNameValues();
    if (Failures.failedWith(UnknownTopicOrPartitionException.class, deleted, name)) {
      return false;
    }
    try {
      Failures.await("topic " + name + " may remain", deleted, name);
      return true;
    } catch (CommandFailure e) {
      throw CommandFailure.failed(
          e.message(),
          "its records expire after an hour; delete it: " + new ShellCommand("topic delete", name));
    }
  }
}
