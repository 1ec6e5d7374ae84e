package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.LeaseCoordinator;
import io.millrace.linking.ledger.Transitions;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.AclSync;
import io.millrace.linking.sync.GroupPermissions;
import io.millrace.linking.sync.QuotaSync;
import io.millrace.linking.sync.SourceGroups;
import io.millrace.linking.sync.SourceRole;
import io.millrace.linking.sync.SyncReview;
import io.millrace.linking.sync.TopicSelection;
import io.millrace.linking.sync.TopicSync;
import io.millrace.metadata.config.Capability;
import io.millrace.network.request.ErrorResponses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.BrokerRegistration;

/// Checks that this cluster can mirror from a remote, and plans the link.
record Preflight(LinkHost host, LinkSpec spec) {
  private static final int MAX_NAMES = 10;

  CompletableFuture<LinkPlan> plan(LinkAccess access) {
    validate();
    RemoteCluster remote = host.remote(spec.remote());
    return remote
        .metadata(Requests.clusterId(), null)
        .thenCompose(brokers -> {
          require(
              !brokers.identity().isSameCluster(host.identity()),
              "The remote '"
                  + spec.remote()
                  + "' is this cluster itself, or has the same cluster id and no incarnation of its own.");
          return Requests.forAll(
                  brokers.brokers().values(),
                  broker -> remote.send(broker, Requests.byTopicId(new FetchRequestData())))
              .thenCompose(_ ->
                  remote.metadata(
                      new MetadataRequestData()
                          .setTopics(null)
                          .setIncludeTopicAuthorizedOperations(true),
                      brokers.identity()));
        })
        .thenCompose(source ->
            identify(source.identity())
                .thenCompose(claim -> {
                  LedgerEntry entry =
                      Transitions.create(
                          claim.orElse(
                              Claim.withoutLedger(source.identity(), LinkState.PRIMARY, 0)),
                          host.nowMs());
                  var link =
                      new Link(
                          spec,
                          source.clusterId(),
                          claim.isPresent(),
                          entry.state(),
                          entry.epoch(),
                          0);
                  return new LeaseCoordinator(host, link)
                      .check()
                      .thenCompose(_ -> new TopicSync(host, link, source).select())
                      .thenCompose(selection -> plan(link, entry, source, selection, access));
                }));
  }

  private void validate() {
    require(
        spec.name().matches(Link.NAME_PATTERN),
        "A link name has 1 to 100 letters, digits or _ . -");
    String prefix = Objects.requireNonNullElse(spec.prefix(), "");
    require(
        prefix.matches("(?!__)[\\w.-]{0,100}"),
        "A prefix has up to 100 letters, digits or _ . - and does not begin with __");
    require(
        prefix.isEmpty() || !Boolean.TRUE.equals(spec.acls()),
        "A link with a prefix cannot copy ACLs: they would apply to this cluster's own topics.");
    Stream.concat(spec.topicsInclude().stream(), spec.topicsExclude().stream())
        .forEach(filter ->
            require(
                filter.matches("[\\w.*-]+") && !filter.equals(".*"),
                "The filter "
                    + RequestParser.quote(filter)
                    + " must be a topic name, in which * matches any text. It is not a regular expression."));
    if (!spec.regions().isEmpty()) {
      host.broker()
          .quorum()
          .refusal(Capability.LINK_MESH)
          .ifPresent(reason -> require(false, reason));
      require(
          prefix.isEmpty() && spec.witness() == null, "A mesh has neither prefixes nor a witness.");
      require(
          spec.regions().size() > 1
              && Set.copyOf(spec.regions()).size() == spec.regions().size()
              && spec.regions().contains(spec.remote()),
          "A mesh has two or more distinct regions, which include the link's remote.");
    }
    int brokers = host.image().cluster().brokers().size();
    require(
        !(spec.replicationFactor() instanceof Integer factor) || (factor >= 1 && factor <= brokers),
        "The replication factor must be from 1 to " + brokers + ".");
  }

  /// Empty unless the remote supports links.
  private CompletableFuture<Optional<Claim>> identify(ClusterIdentity source) {
    var plain = new Link(spec, source.clusterId(), false, LinkState.MIRRORING, 0, 0);
    return host.handshake(plain)
        .thenApply(info -> {
          require(
              !info.sharesTierStore(),
              "Both clusters have the same tier.store. A mirror has its source's topic id, so give each cluster its own bucket, prefix or folder.");
          require(
              !info.nameInUse(),
              "The remote cluster has its own link named '"
                  + spec.name()
                  + "'. Choose another name.");
          return Optional.of(
              Objects.requireNonNullElse(
                  info.claim(), Claim.withoutLedger(source, LinkState.PRIMARY, info.epoch())));
        })
        .exceptionallyCompose(failure ->
            Requests.isUnknownOperation(failure)
                ? completedFuture(Optional.empty())
                : failedFuture(failure));
  }

  private CompletableFuture<LinkPlan> plan(
      Link link,
      LedgerEntry entry,
      RemoteMetadata source,
      TopicSelection selection,
      LinkAccess access) {
    Map<String, MetadataResponseTopic> topics = new TreeMap<>(selection.mirrored());
    topics.putAll(selection.added());
    for (String name : spec.topicsInclude()) {
      require(
          name.contains("*") || topics.containsKey(link.prefix() + name),
          "Cannot mirror the topic "
              + name
              + ": "
              + selection
                  .skipped()
                  .getOrDefault(
                      name,
                      link.selectsTopic(name)
                          ? "the source does not have it, or the link lacks READ and DESCRIBE_CONFIGS on it"
                          : "it is internal or excluded")
              + ".");
    }
    require(
        !topics.isEmpty() || selection.skipped().isEmpty(),
        "No selected topic can be mirrored. " + abbreviate(selection.describeSkipped()));
    checkTopicPermissions(topics.values());
    List<String> warnings = new ArrayList<>(selection.describeSkipped());
    if (topics.isEmpty()) {
      warnings.add("No topic matches yet, or the link may not describe any.");
    }
    List<Risk> risks = new ArrayList<>();
    if (source.topics().values().stream()
            .anyMatch(topic -> Topic.GROUP_METADATA_TOPIC_NAME.equals(topic.name()))
        && !(spec.groupsInclude().isEmpty() && spec.groupsExclude().isEmpty())) {
      warnings.add(
          "To keep transactions whole, this cluster's brokers read the ids and offsets of all groups and transactions at the source, regardless of the filters. Deny the link READ on the internal topics to prevent that.");
    }
    boolean acls = Boolean.TRUE.equals(spec.acls());
    if (acls) {
      warnings.add(
          "Copied wildcard and prefixed ACLs also apply to this cluster's own topics and groups.");
    }
    return CompletableFuture.allOf(
            checkBrokers(link.remoteClusterId()),
            checkGroups(new SourceGroups(host, link, source), access, warnings),
            GroupPermissions.check(new SourceGroups(host, link, source))
                .thenAccept(warnings::addAll),
            host.sourceInfo(link)
                .thenAccept(info -> checkRole(new SourceRole(link, info, topics), warnings)),
            new SyncReview(host, link).beforeCreation(source).thenAccept(risks::addAll),
            acls ? new AclSync(host, link).check() : completedFuture(null),
            Boolean.TRUE.equals(spec.quotas())
                ? new QuotaSync(host, link).check()
                : completedFuture(null))
        .thenApply(_ ->
            new LinkPlan(
                spec,
                link.remoteClusterId(),
                link.remoteSupportsLinks(),
                null,
                LinkState.MIRRORING,
                link.epoch(),
                List.copyOf(topics.keySet()),
                List.of(
                    "Create read-only mirror topics with the source's offsets.",
                    "Follow new topics, partitions, settings and group offsets."),
                warnings,
                Review.of(risks),
                entry,
                null));
  }

  private static void checkRole(SourceRole role, List<String> warnings) {
    role.verifyLease();
    if (!role.mirrors().isEmpty()) {
      warnings.add(
          "These topics are mirrors at the source: "
              + abbreviate(role.mirrors())
              + ". A failover may split their transactions. Prefer a link to the primary.");
    }
  }

  static void checkTopicPermissions(Collection<MetadataResponseTopic> topics) {
    List<String> missing = new ArrayList<>();
    for (MetadataResponseTopic topic : topics) {
      int allowed = topic.topicAuthorizedOperations();
      for (AclOperation operation : List.of(AclOperation.READ, AclOperation.DESCRIBE_CONFIGS)) {
        if (allowed != MetadataResponse.AUTHORIZED_OPERATIONS_OMITTED
            && (allowed & (1 << operation.code())) == 0) {
          missing.add(operation + " on topic " + topic.name());
        }
      }
    }
    requirePermissions(missing);
  }

  private CompletableFuture<?> checkGroups(
      SourceGroups groups, LinkAccess access, List<String> warnings) {
    Set<String> matched = new HashSet<>();
    return Requests.forAll(
            groups.source().brokers().values(),
            broker ->
                groups
                    .listAllTypes(broker)
                    .thenCompose(listed -> {
                      List<String> names =
                          Stream.concat(
                                  listed.stream(),
                                  spec.groupsInclude().stream().filter(name -> !name.contains("*")))
                              .distinct()
                              .toList();
                      matched.addAll(names);
                      return groups.denied(broker, names);
                    }))
        .thenAccept(denied -> {
          requirePermissions(
              denied.stream()
                  .flatMap(List::stream)
                  .map(group -> "DESCRIBE on group " + access.name(ResourceType.GROUP, group))
                  .distinct()
                  .toList());
          if (matched.isEmpty()) {
            warnings.add("No group matches yet, or the link may not describe any.");
          }
        })
        .exceptionallyCompose(failure -> {
          if (!(ErrorResponses.unwrap(failure) instanceof CoordinatorLoadInProgressException)) {
            return CompletableFuture.failedFuture(failure);
          }
          warnings.add("Group permissions are unchecked: a coordinator of the source is loading.");
          return completedFuture(null);
        });
  }

  /// Any broker may come to lead a mirror partition.
  CompletableFuture<?> checkBrokers(String clusterId) {
    return host.brokers()
        .probe(spec.remote())
        .thenAccept(report -> {
          report
              .unavailable()
              .forEach((id, reason) ->
                  require(
                      !(host.image().cluster().broker(id) instanceof BrokerRegistration broker)
                          || broker.fenced(),
                      "Broker " + id + ": " + reason));
          report
              .brokers()
              .forEach((id, found) ->
                  require(
                      found.equals(clusterId),
                      "On broker "
                          + id
                          + " the remote '"
                          + spec.remote()
                          + "' leads to cluster "
                          + found
                          + " instead of "
                          + clusterId
                          + "."));
        });
  }

  private static void requirePermissions(List<String> missing) {
    require(
        missing.isEmpty(),
        "The link lacks permissions at the source: " + abbreviate(missing) + ".");
  }

  static String abbreviate(Collection<String> items) {
    return items.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
        + (items.size() > MAX_NAMES ? " and " + (items.size() - MAX_NAMES) + " more" : "");
  }

  static void require(boolean condition, String message) {
    if (!condition) {
      throw new InvalidRequestException(message);
    }
  }
}
