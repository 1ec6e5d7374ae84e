package io.millrace.cli.cluster;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cluster.ClusterState;
import io.millrace.toolkit.cluster.RegionProxy;
import io.millrace.toolkit.cluster.Regions;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster cut` and `heal`. Both return when the change is in effect.
@Command(mixinStandardHelpOptions = true)
final class ClusterCut implements Callable<Integer> {
  enum Action {
    CUT,
    HEAL
  }

  private final Console console;
  private final Action action;

  @Mixin DirectoryOption directory = new DirectoryOption();

  @Option(names = "--region", paramLabel = "REGION", description = "All links of this region.")
  @Nullable String region;

  @Option(
      names = "--between",
      split = ",",
      paramLabel = "REGION",
      description = "Only the link between two regions, such as eu,us.")
  List<String> between = List.of();

  @Mixin JsonOption json = new JsonOption();

  ClusterCut(Console console, Action action) {
    this.console = console;
    this.action = action;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<String> links = selectedLinks(ClusterState.load(directory.absolute()).regions());
    ClusterState cluster = ClusterState.update(directory.absolute(), state -> change(state, links));
    if (cluster.nodes().stream().anyMatch(node -> node.process().isAlive())) {
      RegionProxy.ensureRunning(cluster);
    }
    Regions regions = ClusterState.load(cluster.directory()).regions();
    if (json.wanted()) {
      console.json(regions.describe());
    } else {
      console.line(regions.summary());
    }
    return ExitCode.OK;
  }

  private ClusterState change(ClusterState cluster, List<String> links) {
    Set<String> cuts = new TreeSet<>(cluster.regions().cuts());
    links.forEach(action == Action.CUT ? cuts::add : cuts::remove);
    return cluster.withRegions(cluster.regions().withCuts(cuts));
  }

  private List<String> selectedLinks(Regions regions) {
    if (!regions.exist()) {
      throw CommandFailure.usage(
          "this cluster has no regions", "start a new one with --regions eu,us,ap");
    }
    if (region instanceof String isolated && between.isEmpty()) {
      regions.require(isolated);
      return regions.names().stream()
          .filter(other -> !other.equals(isolated))
          .map(other -> Regions.link(isolated, other))
          .toList();
    }
    if (region == null && between.size() == 2 && !between.getFirst().equals(between.getLast())) {
      between.forEach(regions::require);
      return List.of(Regions.link(between.getFirst(), between.getLast()));
    }
    if (region == null && between.isEmpty() && action == Action.HEAL) {
      return regions.cuts();
    }
    throw CommandFailure.usage(
        "name either one region or a link between two",
        "for example: --region eu, or --between eu,us");
  }
}
