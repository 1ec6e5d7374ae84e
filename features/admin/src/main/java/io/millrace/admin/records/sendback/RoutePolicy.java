package io.millrace.admin.records.sendback;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Finds the topics of a send-back that only headers name. Any producer of the dead-letter topic
/// can write those headers, and the copy is made with the operator's permissions.
///
/// A topic is verified if the operator has named it, or if the dead-letter topic is named after it.
/// If there is no such topic, the only topic of the share groups that use the dead-letter topic is
/// verified. A producer may be able to configure a group, so that topic's records go only to the
/// topic itself or to one named after it.
///
/// Without an authorizer, a producer can read and write every topic itself. Then all topics of
/// those groups are verified. So is any destination of a framework's dead-letter topic, whose
/// sources the cluster does not know.
public final class RoutePolicy {
  private static final Pattern AFFIX =
      Pattern.compile("(?i)^(?:dlq|dlt|dead-letter-topic)[._-]|[._-](?:dlq|dlt)$");
  private static final String QUEUE_PREFIX = "dlq.";
  private static final String GROUP_SETTING = "errors.deadletterqueue.topic.name";

  private RoutePolicy() {}

  /// @param allowed topics that the operator has named, besides those of `letters`
  public static SortedSet<String> unverified(
      Admin admin, DeadLetters letters, Collection<Route> routes, Collection<String> allowed)
      throws InterruptedException {
    SortedSet<String> topics = new TreeSet<>();
    Set<String> redirected = new HashSet<>();
    for (Route route : routes) {
      if (!route.source().equals(letters.from()) && !route.source().equals(route.destination())) {
        (letters.to() == null ? redirected : topics).add(route.source());
      }
      if (letters.to() == null) {
        topics.add(route.destination());
      }
    }
    topics.remove(baseName(letters.from()));
    if (!topics.isEmpty()) {
      topics.removeIf(expectedTopics(admin, letters));
    }
    // Headers alone never move a record between two topics, even if each of them is verified.
    topics.addAll(redirected);
    topics.removeAll(allowed);
    return topics;
  }

  private static Predicate<String> expectedTopics(Admin admin, DeadLetters letters)
      throws InterruptedException {
    Set<String> consumed = consumedTopics(admin, letters.from());
    boolean named = isNamedAfterTopic(admin, letters.from());
    if (lacksAuthorizer(admin, letters.from())) {
      boolean isQueue = !consumed.isEmpty() || (named && letters.from().startsWith(QUEUE_PREFIX));
      return topic -> isQueue ? consumed.contains(topic) : letters.to() == null;
    }
    if (letters.to() instanceof String to) {
      // A group also consumes its retry topic, such as mail.retry beside mail.
      consumed.remove(to);
      return topic -> !named && consumed.equals(Set.of(topic)) && to.startsWith(topic);
    }
    return topic -> !named && consumed.equals(Set.of(topic));
  }

  private static String baseName(String deadLetterTopic) {
    return AFFIX.matcher(deadLetterTopic).replaceFirst("");
  }

  /// True if unknown.
  private static boolean isNamedAfterTopic(Admin admin, String name) throws InterruptedException {
    String base = baseName(name);
    try {
      return !base.equals(name) && admin.listTopics().names().get().contains(base);
    } catch (ExecutionException _) {
      return true;
    }
  }

  private static boolean lacksAuthorizer(Admin admin, String topic) throws InterruptedException {
    var resource = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.LITERAL);
    try {
      admin
          .describeAcls(new AclBindingFilter(resource, AccessControlEntryFilter.ANY))
          .values()
          .get();
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof SecurityDisabledException;
    }
  }

  /// Empty if unknown. A subscription needs only DESCRIBE, but a start offset needs READ.
  private static Set<String> consumedTopics(Admin admin, String deadLetterTopic)
      throws InterruptedException {
    Set<String> topics = new HashSet<>();
    try {
      List<ConfigResource> groups =
          admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().stream()
              .map(it -> new ConfigResource(ConfigResource.Type.GROUP, it.groupId()))
              .toList();
      for (var group : admin.describeConfigs(groups).all().get().entrySet()) {
        var setting = group.getValue().get(GROUP_SETTING);
        if (setting != null && deadLetterTopic.equals(setting.value())) {
          String id = group.getKey().name();
          admin
              .listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()))
              .partitionsToOffsetInfo(id)
              .get()
              .forEach((partition, offset) -> {
                if (offset != null && offset.startOffset() >= 0) {
                  topics.add(partition.topic());
                }
              });
        }
      }
    } catch (ExecutionException _) {
      topics.clear();
    }
    return topics;
  }
}
