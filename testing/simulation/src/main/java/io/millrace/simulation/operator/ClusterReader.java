package io.millrace.simulation.operator;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.model.ClusterView;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;

/// Reads a [ClusterView] through the Kafka protocol.
///
/// @param replica the source of the records: 0 for the leaders, otherwise that in-sync follower
public record ClusterReader(Program program, ClusterAccess site, int replica) {

  /// @param mayLackSegments the partitions that may need remote segments that were deleted
  /// @throws ApiException if a request fails
  public ClusterView read(Predicate<TopicPartition> mayLackSegments) {
    HealthReport health = ownProblems(site.read(HealthReport.OPERATION, new NoParameters()));
    List<LinkStatus> links =
        ownLinks(program, site.read(LinkOperations.STATUS, new LinkQuery(null)));
    Map<String, LinkReport> reports = new TreeMap<>();
    links.forEach(link ->
        reports.put(
            link.link().name(),
            site.read(LinkOperations.REPORT, new LinkName(link.link().name()))));
    Map<TopicPartition, ClusterView.Contents> logs = new TreeMap<>(Requests.BY_NAME);
    Set<String> listed = new TreeSet<>();
    for (var topic : topics(MetadataRequest.Builder.allTopics())) {
      if (!topic.isInternal()) {
        listed.add(topic.name());
      }
    }
    List<String> names =
        program.topicNames().stream()
            .map(name -> program.topology().localName(site.name, name))
            .flatMap(name -> Stream.of(name, LinkReport.sideTopicOf(name)))
            .toList();
    listed.retainAll(names);
    for (var topic : topics(new MetadataRequest.Builder(names, false))) {
      for (var partition : topic.partitions()) {
        logs.put(
            new TopicPartition(Topology.sharedName(topic.name()), partition.partitionIndex()),
            fetchReadable(mayLackSegments, health, topic, partition));
      }
    }
    return new ClusterView(site.name, health, links, reports, logs, acls(), listed);
  }

  static List<LinkStatus> ownLinks(Program program, List<LinkStatus> all) {
    return all.stream().filter(it -> program.hasLink(it.link().name())).toList();
  }

  /// Each origin's model judges its links, and the first one all other problems.
  private HealthReport ownProblems(HealthReport all) {
    boolean first = program.origin().equals(Topology.ORIGIN);
    List<HealthReport.Entry> own =
        all.problems().stream()
            .filter(problem ->
                program.topology().links().stream()
                    .map(Topology.Edge::name)
                    .filter(problem.toString()::contains)
                    .findFirst()
                    .map(program::hasLink)
                    .orElse(first))
            .toList();
    return new HealthReport(
        all.healthy(),
        all.strictlyHealthy(),
        all.writable(),
        all.readable(),
        all.unwritable(),
        all.unreadable(),
        own,
        first ? all.skipped() : List.of(),
        all.regionLoss());
  }

  /// Reads only the program's topics.
  public ClusterView readRecords() {
    Map<TopicPartition, ClusterView.Contents> logs = new TreeMap<>(Requests.BY_NAME);
    for (var topic : topics(new MetadataRequest.Builder(program.topicNames(), false))) {
      for (var partition : topic.partitions()) {
        logs.put(
            new TopicPartition(topic.name(), partition.partitionIndex()),
            site.fetchAll(topic, partition, replica));
      }
    }
    return ClusterView.of(site.name, logs);
  }

  /// Reads only the local records if `health` has announced the failure.
  private ClusterView.Contents fetchReadable(
      Predicate<TopicPartition> mayLackSegments,
      HealthReport health,
      MetadataResponseTopic topic,
      MetadataResponsePartition state) {
    try {
      return site.fetchAll(topic, state, replica);
    } catch (KafkaStorageException e) {
      var partition = new TopicPartition(topic.name(), state.partitionIndex());
      if (!ClusterView.reports(health, ClusterView.REMOTE_UNREADABLE, partition)
          || !mayLackSegments.test(partition)) {
        throw e;
      }
      return site.fetchFrom(ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, topic, state, replica);
    }
  }

  /// @param undeleted the topics whose last deletion is undone under their own names
  /// @param mayFail the entries that may be damaged. The model decides if they were needed
  public void restoreTrash(
      Predicate<TrashEntry> wanted,
      Set<String> undeleted,
      BiPredicate<TrashEntry, Errors> mayFail) {
    TrashCommands.restoreAll(
        program,
        site,
        topics(MetadataRequest.Builder.allTopics()).stream()
            .map(MetadataResponseTopic::name)
            .toList(),
        wanted,
        undeleted,
        mayFail);
  }

  /// Reads the partitions of this program's restored topics, ordered by their names.
  ///
  /// @throws ApiException while a replica is not in sync, and so could not be read
  public List<ClusterView.Contents> readRestored(Set<String> undeleted) {
    Map<TopicPartition, ClusterView.Contents> logs = new TreeMap<>(Requests.BY_NAME);
    for (var topic : topics(MetadataRequest.Builder.allTopics())) {
      if ((topic.name().contains(Program.SharedTopic.RESTORED) || undeleted.contains(topic.name()))
          && program.owns(topic.name())) {
        for (var state : topic.partitions()) {
          var partition = new TopicPartition(topic.name(), state.partitionIndex());
          if (state.isrNodes().size() < state.replicaNodes().size()) {
            throw Errors.NOT_ENOUGH_REPLICAS.exception(
                partition + " has replicas that are not in sync");
          }
          logs.put(partition, site.fetchAll(topic, state, replica));
        }
      }
    }
    return List.copyOf(logs.values());
  }

  private Collection<MetadataResponseTopic> topics(MetadataRequest.Builder request) {
    return site.metadata(request).topics();
  }

  private Set<String> acls() {
    if (!Operator.managesAcls(program)) {
      return Set.of();
    }
    var response = (DescribeAclsResponseData) site.send(describeAcls());
    Requests.error(response).maybeThrow();
    return topics(response);
  }

  static DescribeAclsRequestData describeAcls() {
    return new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
        .build()
        .data()
        .setPrincipalFilter(ClusterView.PRINCIPAL);
  }

  static Set<String> topics(DescribeAclsResponseData response) {
    return response.resources().stream()
        .map(it -> Topology.sharedName(it.resourceName()))
        .collect(Collectors.toSet());
  }
}
