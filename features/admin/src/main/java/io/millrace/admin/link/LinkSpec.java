package io.millrace.admin.link;

import io.millrace.admin.text.Glob;
import java.util.List;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// The definition of a link. Filters are names in which `*` matches any text. An empty include list
/// selects everything, except topics whose names begin with `__`.
///
/// @param remote the NAME of the broker settings `link.remote.NAME.*`
/// @param prefix prepended to the names of mirror topics
/// @param settingsExclude topic settings that are not copied
/// @param replicationFactor of mirror topics; by default the source's, at most the number of
///   brokers
/// @param witness the remote of a third cluster; if set, writes need a lease
/// @param leaseMs the duration of the lease; by default 15 seconds
public record LinkSpec(
    String name,
    String remote,
    List<String> topicsInclude,
    List<String> topicsExclude,
    List<String> groupsInclude,
    List<String> groupsExclude,
    List<String> settingsExclude,
    @Nullable String prefix,
    @Nullable Boolean acls,
    @Nullable Boolean quotas,
    @Nullable Integer replicationFactor,
    @Nullable String witness,
    @Nullable Integer leaseMs) {

  /// A link for these topics and all groups.
  public static LinkSpec of(String name, String remote, List<String> topics) {
    return new LinkSpec(
        name, remote, topics, List.of(), List.of(), List.of(), List.of(), null, null, null, null,
        null, null);
  }

  public boolean selectsTopic(String sourceName) {
    boolean internal =
        Topic.isInternal(sourceName)
            || ((sourceName.startsWith("__") || sourceName.endsWith(LinkReport.SIDE_TOPIC_SUFFIX))
                && !topicsInclude.contains(sourceName));
    return !internal && selects(topicsInclude, topicsExclude, sourceName);
  }

  public boolean selectsGroup(String group) {
    return selects(groupsInclude, groupsExclude, group);
  }

  private static boolean selects(List<String> include, List<String> exclude, String name) {
    return (include.isEmpty() || matches(include, name)) && !matches(exclude, name);
  }

  public static boolean matches(List<String> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> new Glob(pattern).matches(name));
  }

  public LinkSpec withRemote(String other) {
    return new LinkSpec(
        name,
        other,
        topicsInclude,
        topicsExclude,
        groupsInclude,
        groupsExclude,
        settingsExclude,
        prefix,
        acls,
        quotas,
        replicationFactor,
        witness,
        leaseMs);
  }

  public LinkSpec withLease(String witnessRemote, int durationMs) {
    return new LinkSpec(
        name,
        remote,
        topicsInclude,
        topicsExclude,
        groupsInclude,
        groupsExclude,
        settingsExclude,
        prefix,
        acls,
        quotas,
        replicationFactor,
        witnessRemote,
        durationMs);
  }
}
