package io.millrace.toolkit.apply;

import static java.util.Objects.requireNonNullElse;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.Futures;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.OwnAccess;
import io.millrace.spi.management.BrokerFanOut;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Subject;
import io.millrace.toolkit.manifest.Subject.Kind;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/// The part of a cluster that some files concern, as far as the caller may see it. An item is
/// absent only if [#knows] its subject.
final class ClusterView {
  /// The resources of one request.
  private static final int BATCH = 1_000;

  final String clusterId;

  /// By [BackupItem#describe].
  final Map<String, BackupItem> items = new HashMap<>();

  final Map<String, List<ScramCredentialInfo>> credentials = new HashMap<>();

  /// The topics and groups whose settings the caller may not read.
  final Set<Subject> hidden = new LinkedHashSet<>();

  /// Null if the caller may not see them.
  @Nullable List<LinkStatus> links;

  /// The principal without `User:`; null if it is unknown.
  @Nullable String caller;

  boolean hasAuthorizer = true;
  boolean hasLimits = true;

  private final Admin admin;
  private final ManagementClient management;
  private final Set<AclOperation> rights;
  private final Set<Kind> complete = EnumSet.noneOf(Kind.class);
  private final Set<Subject> seen = new HashSet<>();
  private final Set<String> listedPatterns = new HashSet<>();
  private final Set<String> mirrors = new HashSet<>();

  /// @param signedInAs the user name in the client's settings
  ClusterView(ManagementClient management, Manifest manifest, @Nullable String signedInAs) {
    this.management = management;
    admin = management.admin();
    caller = signedInAs;
    var cluster =
        admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
    clusterId = Futures.get(cluster.clusterId());
    rights = requireNonNullElse(Futures.get(cluster.authorizedOperations()), Set.of());
    Map<Kind, Set<String>> declared = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      if (!manifest.patterns(kind).isEmpty()) {
        declared.put(kind, new TreeSet<>());
      }
    }
    for (Subject subject : manifest.subjects()) {
      declared.computeIfAbsent(subject.kind(), _ -> new TreeSet<>()).add(subject.name());
    }
    if (declared.get(Kind.TOPICS) instanceof Set<String> topics) {
      readTopics(topics, manifest);
    }
    if (declared.get(Kind.GROUPS) instanceof Set<String> groups) {
      readGroups(groups, manifest);
    }
    if (Stream.of(Kind.USERS, Kind.ACLS, Kind.QUOTAS).anyMatch(declared::containsKey)) {
      readAccess();
    }
    if (declared.containsKey(Kind.LIMITS)) {
      readLimits();
    }
  }

  boolean knows(Subject subject) {
    return complete.contains(subject.kind()) || seen.contains(subject);
  }

  boolean knowsAll(Kind kind) {
    return complete.contains(kind);
  }

  /// Whether the caller sees everything that a pattern of a scope matches.
  boolean lists(Kind kind, String pattern) {
    return complete.contains(kind)
        || listedPatterns.contains(kind + pattern)
        || (!pattern.endsWith("*") && seen.contains(new Subject(kind, pattern)));
  }

  boolean may(AclOperation onCluster) {
    return rights.contains(onCluster);
  }

  boolean isMirror(String topic) {
    return mirrors.contains(topic);
  }

  private void add(BackupItem item) {
    items.put(item.describe(), item);
  }

  private void readTopics(Set<String> names, Manifest manifest) {
    Map<TopicPartition, PartitionReassignment> moves = Map.of();
    if (may(AclOperation.DESCRIBE)) {
      moves = Futures.get(admin.listPartitionReassignments().reassignments());
      links = requireNonNullElse(call(LinkOperations.STATUS, new LinkQuery(null)), List.of());
      links.stream()
          .filter(link -> !link.state().acceptsWrites())
          .forEach(link -> link.topics().forEach(it -> mirrors.add(it.topic())));
    }
    if (!manifest.patterns(Kind.TOPICS).isEmpty()) {
      addInScope(Kind.TOPICS, Futures.get(admin.listTopics().names()), manifest, names);
    }
    // A listing omits what the caller may not describe, but a request by name is refused.
    for (String pattern : manifest.patterns(Kind.TOPICS)) {
      if (!describe(List.of(pattern.replace("*", "-any")), new HashMap<>()).isEmpty()) {
        listedPatterns.add(Kind.TOPICS + pattern);
      }
    }
    for (List<String> batch : names.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      Map<String, TopicDescription> found = new HashMap<>();
      Set<String> answered = describe(batch, found);
      var settings = settings(ConfigResource.Type.TOPIC, found.keySet());
      for (String name : batch) {
        if (found.get(name) instanceof TopicDescription topic
            && settings.get(name) instanceof SortedMap<String, String> own) {
          own.keySet().removeIf(key -> !BackupItem.Topic.isPortable(key));
          add(
              new BackupItem.Topic(
                  name, "", topic.partitions().size(), replicas(topic, moves), own));
        }
        boolean known =
            found.containsKey(name) ? settings.containsKey(name) : answered.contains(name);
        (known ? seen : hidden).add(new Subject(Kind.TOPICS, name));
      }
    }
  }

  /// @return the names that the caller may describe, whether or not they exist
  private Set<String> describe(List<String> names, Map<String, TopicDescription> found) {
    Set<String> answered = new HashSet<>(names);
    admin
        .describeTopics(names)
        .topicNameValues()
        .forEach((name, answer) -> {
          try {
            found.put(name, Futures.get(answer));
          } catch (AuthorizationException _) {
            answered.remove(name);
          } catch (UnknownTopicOrPartitionException | InvalidTopicException _) {
            // It does not exist.
          }
        });
    return answered;
  }

  /// Without the replicas that a move is about to remove. A team cannot see the moves.
  private int replicas(TopicDescription topic, Map<TopicPartition, PartitionReassignment> moves) {
    IntStream counts =
        topic.partitions().stream()
            .mapToInt(it ->
                moves.get(new TopicPartition(topic.name(), it.partition()))
                        instanceof PartitionReassignment move
                    ? move.replicas().size() - move.removingReplicas().size()
                    : it.replicas().size());
    return (may(AclOperation.DESCRIBE) ? counts.max() : counts.min()).orElse(1);
  }

  private static void addInScope(
      Kind kind, Collection<String> existing, Manifest manifest, Set<String> names) {
    existing.stream()
        .map(name -> new Subject(kind, name))
        .filter(it -> manifest.isInScope(it) && !manifest.ignores(it))
        .forEach(it -> names.add(it.name()));
  }

  /// The resources' own settings. Omits the resources that the caller may not read.
  private Map<String, SortedMap<String, String>> settings(
      ConfigResource.Type type, Collection<String> names) {
    Map<String, SortedMap<String, String>> all = new HashMap<>();
    Set<ConfigSource> own =
        EnumSet.of(ConfigSource.DYNAMIC_TOPIC_CONFIG, ConfigSource.DYNAMIC_GROUP_CONFIG);
    admin
        .describeConfigs(names.stream().map(name -> new ConfigResource(type, name)).toList())
        .values()
        .forEach((resource, answer) -> {
          if (ifAllowed(answer) instanceof Config config) {
            SortedMap<String, String> values = new TreeMap<>();
            config.entries().stream()
                .filter(it -> own.contains(it.source()) && it.value() != null)
                .forEach(it -> values.put(it.name(), it.value()));
            all.put(resource.name(), values);
          }
        });
    Deadline.current().renew();
    return all;
  }

  private void readGroups(Set<String> names, Manifest manifest) {
    var type = ConfigResource.Type.GROUP;
    if (!manifest.patterns(Kind.GROUPS).isEmpty()) {
      var configured =
          ifAllowed(
              admin.listConfigResources(Set.of(type), new ListConfigResourcesOptions()).all());
      List<String> existing;
      if (configured == null) {
        existing = Futures.get(admin.listGroups().all()).stream().map(it -> it.groupId()).toList();
      } else {
        existing = configured.stream().map(ConfigResource::name).toList();
        manifest.patterns(Kind.GROUPS).forEach(it -> listedPatterns.add(Kind.GROUPS + it));
      }
      addInScope(Kind.GROUPS, existing, manifest, names);
    }
    for (List<String> batch : names.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
      var settings = settings(type, batch);
      settings.forEach((group, own) ->
          own.forEach((key, value) -> add(new BackupItem.Setting(type, group, key, value, false))));
      batch.forEach(
          it -> (settings.containsKey(it) ? seen : hidden).add(new Subject(Kind.GROUPS, it)));
    }
  }

  /// Without rights on the cluster, a caller gets only its own ACLs and quotas.
  private void readAccess() {
    OwnAccess own = call(TeamOperations.OWN_ACCESS, new NoParameters());
    if (own != null) {
      caller = Subject.user(own.principal());
      seen.addAll(List.of(new Subject(Kind.ACLS, caller), new Subject(Kind.QUOTAS, caller)));
      Stream.<BackupItem>concat(own.acls().stream(), own.quotas().stream())
          .filter(it -> seen.contains(Subject.of(it)))
          .forEach(this::add);
    }
    try {
      if (ifAllowed(admin.describeAcls(AclBindingFilter.ANY).values())
          instanceof Collection<AclBinding> acls) {
        acls.forEach(it -> add(BackupItem.Acl.of(it)));
        complete.add(Kind.ACLS);
      }
    } catch (SecurityDisabledException _) {
      hasAuthorizer = false;
      complete.add(Kind.ACLS);
    }
    var quotas = ifAllowed(admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    if (quotas != null) {
      quotas.forEach((entity, values) ->
          values.forEach((key, value) -> add(BackupItem.Quota.of(entity.entries(), key, value))));
      complete.add(Kind.QUOTAS);
    }
    var users = ifAllowed(admin.describeUserScramCredentials().all());
    if (users != null) {
      users.forEach((name, user) -> credentials.put(name, user.credentialInfos()));
      credentials.forEach((name, all) ->
          all.forEach(it -> add(new BackupItem.User(name, it.mechanism().mechanismName(), ""))));
      complete.add(Kind.USERS);
    }
    Deadline.current().renew();
  }

  private void readLimits() {
    var limits = call(TeamOperations.LIMITS, new NoParameters());
    hasLimits = limits != null;
    if (limits == null || may(AclOperation.DESCRIBE)) {
      complete.add(Kind.LIMITS);
    }
    if (limits != null) {
      limits.forEach(it -> add(it.limit()));
      limits.forEach(it -> seen.add(Subject.of(it.limit())));
    }
  }

  /// @return null if the broker lacks the operation, as Apache Kafka does
  <Q, R> @Nullable R call(Operation<Q, R> operation, Q request) {
    try {
      return Futures.get(management.read(operation, request));
    } catch (ApiException e) {
      if (BrokerFanOut.isUnsupported(e) || e instanceof UnknownTopicOrPartitionException) {
        return null;
      }
      throw e;
    }
  }

  private static <T> @Nullable T ifAllowed(KafkaFuture<T> answer) {
    try {
      return Futures.get(answer);
    } catch (AuthorizationException | UnsupportedVersionException | InvalidRequestException _) {
      return null;
    }
  }
}
