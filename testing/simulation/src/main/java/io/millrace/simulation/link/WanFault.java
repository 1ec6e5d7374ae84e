package io.millrace.simulation.link;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Words;
import io.millrace.virtual.Link;
import io.millrace.virtual.VirtualWorld;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The faults between one cluster and all the others. Clients still reach every cluster.
public enum WanFault {
  /// Heavy loss, then a cut of each path at its own time, so that logs are mirrored unevenly.
  WAN_CUT,
  /// The same, only for the packets that leave the cluster.
  WAN_CUT_ONE_WAY,
  WAN_RESET;

  public static boolean isOne(Step step) {
    return Words.all(WanFault.class).contains(step.action());
  }

  public static void inject(LinkedClusters clusters, Step step) {
    VirtualWorld world = clusters.world;
    WanFault kind = Words.one(WanFault.class, step.action());
    RandomGenerator random =
        world.node(SimulatedCluster.CLIENTS).entropy().stream("step " + step.id());
    long duration = step.options().nanos("for");
    Consumer<Link> cut =
        link -> {
          link.loss(0.3);
          world.at(
              world.nanos() + Math.min(duration / 2, random.nextLong(100, 600) * MS),
              () -> link.loss(0).cut());
          world.at(world.nanos() + duration, link::heal);
        };
    Site site = clusters.site(step.cluster());
    clusters.timeline.tell("fault", step.toString());
    for (Site other : clusters.sites().stream().filter(each -> each != site).toList()) {
      switch (kind) {
        case WAN_CUT -> {
          clusters.forEachLink(site, other, cut);
          clusters.forEachLink(other, site, cut);
        }
        case WAN_CUT_ONE_WAY -> clusters.forEachLink(site, other, cut);
        case WAN_RESET ->
            site.cluster
                .nodes()
                .forEach(node ->
                    other
                        .cluster
                        .nodes()
                        .forEach(peer -> world.network().reset(node.name(), peer.name())));
      }
    }
  }
}
