package io.millrace.simulation.scene;

import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Clusters of one node that each write their own topic `REGION.orders`.
final class ActiveRegions {
  final LinkedClusters clusters;

  ActiveRegions(long seed, String... names) {
    clusters = new LinkedClusters(seed, 1, Map.of(), names).start();
    clusters.sites().forEach(site -> site.createTopic(orders(site).topic(), 1, Map.of()));
  }

  static TopicPartition orders(Site home) {
    return new TopicPartition(home.name + ".orders", 0);
  }

  /// Links all regions, with `billing` as their worker.
  ActiveRegions mesh() {
    List<String> names = clusters.sites().stream().map(site -> site.name).toList();
    return link(home -> LinkSpec.inMesh(home, home, names, List.of("billing")));
  }

  ActiveRegions plainLinks() {
    return link(home -> LinkSpec.of(home, home, List.of(home + ".*")));
  }

  ActiveRegions link(Function<String, LinkSpec> byHome) {
    for (Site site : clusters.sites()) {
      for (Site home : clusters.sites()) {
        if (site != home) {
          site.apply(LinkOperations.CREATE, byHome.apply(home.name));
        }
      }
    }
    runSeconds(4);
    return this;
  }

  void runSeconds(int seconds) {
    clusters.world.runFor(seconds * LinkedClusters.SECOND);
  }

  SiteAdmin admin(Site site) {
    return new SiteAdmin(clusters, site);
  }

  List<LinkStatus> links(Site site) {
    return site.read(LinkOperations.STATUS, new LinkQuery(null));
  }

  /// The topics that a worker's pattern can match.
  boolean owns(Site site, Site home) {
    return !LinkedTopic.isHiddenFrom(
        LinkedTopic.WORKER_CLIENT_ID, site.cluster.image(), orders(home).topic());
  }

  void write(Site site, Site home, String value) {
    await(() -> site.produce(orders(home), value) == Errors.NONE);
  }

  void move(Operation<LinkName, ?> change, Site home, Site to, String... accepted) {
    to.apply(change, new LinkName(home.name, List.of(accepted)));
    await(() -> owns(to, home));
  }

  /// -1 if there is none.
  long committed(Site site, String group, Site home) {
    var request =
        new OffsetFetchRequestData()
            .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    Uuid id = site.topicId(orders(home).topic());
    return ((OffsetFetchResponseData) site.send(request))
        .groups().getFirst().topics().stream()
            .filter(
                topic -> topic.topicId().equals(id) || topic.name().equals(orders(home).topic()))
            .mapToLong(topic -> topic.partitions().getFirst().committedOffset())
            .findFirst()
            .orElse(-1);
  }

  /// The offset in the first topic at which a consumer of these regions' topics would start.
  long startOffset(Site site, String group, Site... homes) {
    var request = new OffsetFetchRequestGroup().setGroupId(group);
    for (Site home : homes) {
      request
          .topics()
          .add(
              new OffsetFetchRequestTopics()
                  .setTopicId(site.topicId(orders(home).topic()))
                  .setPartitionIndexes(List.of(0)));
    }
    var response =
        (OffsetFetchResponseData)
            site.send(new OffsetFetchRequestData().setGroups(List.of(request)));
    return response
        .groups()
        .getFirst()
        .topics()
        .getFirst()
        .partitions()
        .getFirst()
        .committedOffset();
  }

  /// Waits until all regions have the log of one owner, and no errors.
  LinkReport converge(Site home) {
    clusters.heal();
    List<Site> sites = clusters.sites();
    await(() ->
        sites.stream().filter(site -> owns(site, home)).count() == 1
            && sites.stream()
                .allMatch(site ->
                    site.batches(orders(home)).equals(home.batches(orders(home)))
                        && links(site).stream().allMatch(link -> link.problems().isEmpty())));
    Site reader = sites.stream().filter(site -> site != home).findFirst().orElseThrow();
    var name = new LinkName(home.name);
    await(() -> reader.read(LinkOperations.REPORT, name).complete());
    return reader.read(LinkOperations.REPORT, name);
  }

  void await(BooleanSupplier condition) {
    try {
      clusters.await("the regions", condition);
    } catch (InvariantBroken e) {
      throw new AssertionError(
          clusters.sites().stream()
              .flatMap(site ->
                  links(site).stream()
                      .map(it ->
                          "%s: %s %s from %s, epoch %d, %s %s %s"
                              .formatted(
                                  site,
                                  it.link().name(),
                                  it.state(),
                                  it.link().remote(),
                                  it.epoch(),
                                  it.waitingFor(),
                                  it.problems(),
                                  site.read(LinkOperations.REPORT, new LinkName(it.link().name()))
                                      .pending())))
              .collect(Collectors.joining("\n")),
          e);
    }
  }
}
