package io.millrace.simulation;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.operator.ManagementCommands;
import io.millrace.simulation.operator.Operator;
import io.millrace.simulation.operator.TopicCommands;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.program.Variant;
import io.millrace.simulation.scenario.Topology;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;

/// Creates the topics, ACLs, group settings and links that a program starts with.
record SharedSetUp(Program program, LinkedClusters clusters) {
  private static final String LATE_REGION = "north";

  /// Omits what [#grow] adds.
  void run() {
    if (!hasLateTopics()) {
      createTopics();
    }
    configureGroups();
    for (Topology.Edge link : program.links()) {
      LinkSpec spec = ManagementCommands.spec(program, link, link.mirror());
      if (!program.has(Step.ADD_REGION)) {
        create(link, spec, !hasLateTopics());
      } else if (!List.of(link.source(), link.mirror()).contains(LATE_REGION)) {
        List<String> regions = List.of(Topology.ORIGIN, "west");
        create(
            link,
            spec.withMesh(regions, spec.groupsInclude(), spec.groupsExclude()),
            !hasLateTopics());
      }
    }
  }

  /// Adds the late topics and the late region, while the clients run.
  void grow() {
    if (hasLateTopics()) {
      createTopics();
    }
    if (hasLateTopics() || program.has(Step.ADD_REGION)) {
      clusters.world.runFor(SECOND);
      program
          .links()
          .forEach(
              link -> create(link, ManagementCommands.spec(program, link, link.mirror()), true));
    }
  }

  private boolean hasLateTopics() {
    return program.has(Step.ADD_TOPICS) && program.origin().equals(Topology.ORIGIN);
  }

  private void createTopics() {
    Site origin = clusters.site(program.origin());
    for (Program.SharedTopic topic : program.topics()) {
      origin.createTopic(topic.name(), topic.partitions(), topic.settings().values());
      if (Operator.managesAcls(program)) {
        Requests.error(origin.send(TopicCommands.grant(topic.name()))).maybeThrow();
      }
    }
  }

  private void configureGroups() {
    Site origin = clusters.site(program.origin());
    for (Program.Client client : program.clients()) {
      if (client.kind() == ClientKind.SHARE_CONSUMER) {
        configure(origin, client, "share.isolation.level=read_committed");
        clusters
            .sites()
            .forEach(site -> configure(site, client, "share.auto.offset.reset=earliest"));
        if (client.variant() == Variant.ORDERED) {
          clusters.sites().forEach(site -> configure(site, client, "share.order=key"));
        }
      }
    }
    // The last changes have to reach every broker.
    clusters.world.runFor(SECOND / 2);
  }

  /// Returns when the link mirrors every topic, in three of four seeds with whole transactions.
  private void create(Topology.Edge link, LinkSpec spec, boolean hasTopics) {
    Site mirror = clusters.site(link.mirror());
    mirror.apply(LinkOperations.CREATE, spec);
    if (hasTopics) {
      boolean awaitsCut =
          program.topology() != Topology.PREFIXED
              && link.source().equals(program.origin())
              && program.seed() % 4 != 0;
      clusters.await(
          link.name() + " mirrors",
          () ->
              mirror.read(LinkOperations.STATUS, new LinkQuery(null)).stream()
                  .anyMatch(status ->
                      status.link().name().equals(link.name())
                          && status.topics().size() == program.topics().size()
                          && status.rpoMs() != null
                          && (!awaitsCut || hasCutOrAwaitsProducer(status))));
    }
  }

  /// A region that joins while clients run may wait for as long as an older producer is busy.
  private static boolean hasCutOrAwaitsProducer(LinkStatus status) {
    return status.atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS)
        || status.atomicity().contains("reuse their producer epoch");
  }

  /// Plain links take a group for a worker until it has consumed a mirror. So views have committed
  /// at the mirror in `east` before the first step, but may start in `west` at any time.
  void startViews() {
    Site site = clusters.site(Topology.ORIGIN);
    for (Program.Client view : program.clients()) {
      if (view.kind() == ClientKind.REGIONAL_CONSUMER) {
        Uuid mirror = site.topicId(program.byOrigin().getLast().topicNames().getFirst());
        var commit = Requests.commit(view.name(), mirror, view.kind().input(), 0);
        site.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(view.name())));
        clusters.await(
            view.name() + " commits", () -> Requests.error(site.send(commit)) == Errors.NONE);
      }
    }
    clusters.world.runFor(3 * SECOND);
  }

  private static void configure(Site site, Program.Client group, String setting) {
    Requests.error(
            site.send(ShareRequests.configure(ConfigResource.Type.GROUP, group.name(), setting)))
        .maybeThrow();
  }
}
