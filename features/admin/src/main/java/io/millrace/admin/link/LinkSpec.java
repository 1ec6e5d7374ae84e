package io.millrace.admin.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.text.Glob;
import java.util.List;
import java.util.Objects;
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
/// @param regions the remotes of all clusters of a mesh, which share this link and follow its
///   primary. The selected groups are then workers. Empty for a link between two clusters
/// @param accept the risks that a request accepts. It is not stored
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
    @Nullable Integer leaseMs,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> regions,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> accept)
    implements Consent {

  /// Earlier releases neither send nor accept regions and consent.
  public LinkSpec {
    regions = Objects.requireNonNullElse(regions, List.of());
    accept = Objects.requireNonNullElse(accept, List.of());
  }

  private static final String LOAD_TOPICS = "millrace-load-";
  private static final String PROBE_GROUPS = "millrace-probe-";

  /// A link for these topics and all groups.
  public static LinkSpec of(String name, String remote, List<String> topics) {
    return new LinkSpec(
        name, remote, topics, List.of(), List.of(), List.of(), List.of(), null, null, null, null,
        null, null, List.of(), List.of());
  }

  /// The link of a mesh for the topics `HOME.*`.
  ///
  /// @param owner the region that accepts their writes now
  public static LinkSpec inMesh(
      String home, String owner, List<String> regions, List<String> workers) {
    return new LinkSpec(
        home,
        owner,
        List.of(home + ".*"),
        List.of(),
        workers.stream().sorted().toList(),
        workers.isEmpty() ? List.of("*") : List.of(),
        List.of(),
        null,
        null,
        null,
        null,
        null,
        null,
        regions.stream().sorted().toList(),
        List.of());
  }

  public boolean selectsTopic(String sourceName) {
    boolean internal =
        Topic.isInternal(sourceName)
            || ((sourceName.startsWith("__") || sourceName.endsWith(LinkReport.SIDE_TOPIC_SUFFIX))
                && !topicsInclude.contains(sourceName));
    return !internal
        && !isTemporary(LOAD_TOPICS, topicsInclude, sourceName)
        && selects(topicsInclude, topicsExclude, sourceName);
  }

  public boolean selectsGroup(String group) {
    return !isTemporary(PROBE_GROUPS, groupsInclude, group)
        && selects(groupsInclude, groupsExclude, group);
  }

  /// The resources of `load` and `probe` are selected only by a filter that has their prefix.
  private static boolean isTemporary(String prefix, List<String> include, String name) {
    return name.startsWith(prefix) && include.stream().noneMatch(it -> it.startsWith(prefix));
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
        leaseMs,
        regions,
        accept);
  }

  /// With other values for the components that a mesh changes in place.
  public LinkSpec withMesh(List<String> otherRegions, List<String> include, List<String> exclude) {
    return new LinkSpec(
        name,
        remote,
        topicsInclude,
        topicsExclude,
        include,
        exclude,
        settingsExclude,
        prefix,
        acls,
        quotas,
        replicationFactor,
        witness,
        leaseMs,
        otherRegions,
        accept);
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
        durationMs,
        regions,
        accept);
  }

  public LinkSpec accepting(List<String> risks) {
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
        witness,
        leaseMs,
        regions,
        risks);
  }
}
