package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `millrace link regions`.
@Command(
    name = "regions",
    description = {
      "Show the owner of each topic of a mesh, and the RPO of each direction.",
      "Exits with 1 if a region does not respond, or a link is missing or has an error."
    })
final class LinkRegions extends MeshCommand {
  record Direction(
      String link,
      String from,
      String to,
      LinkState state,
      @Nullable Long lag,
      @Nullable Long rpoMs) {}

  /// @param owners by topic; empty if no responding region accepts its writes
  /// @param unreachable the reason, by region
  record Overview(
      Map<String, List<String>> owners,
      List<Direction> directions,
      Map<String, String> unreachable,
      List<String> problems) {}

  LinkRegions(Console console) {
    super(console);
  }

  @Override
  int run() {
    var overview =
        new Overview(new TreeMap<>(), new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
    failures.forEach((region, failure) ->
        overview.unreachable.put(region, String.valueOf(failure.getMessage())));
    Stream.concat(names.stream(), links().map(it -> it.link().name()))
        .distinct()
        .forEach(home -> add(home, overview));
    if (json.wanted()) {
      console.json(ApiJson.toMap(overview));
    } else {
      print(overview);
    }
    console.flush();
    failures.values().forEach(console::failure);
    return failures.isEmpty() && overview.problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void add(String home, Overview overview) {
    List<String> owners = owners(home);
    if (owners.size() != 1) {
      overview.problems.add(
          home
              + ".* has "
              + Counts.of(owners.size(), "owner")
              + " among the regions that responded");
    }
    for (Region region : regions) {
      if (region.links().get(home) instanceof LinkStatus link) {
        link.topics().forEach(topic -> overview.owners.put(topic.topic(), owners));
        link.problems()
            .forEach(it -> overview.problems.add(region.name() + ", link " + home + ": " + it));
        if (!link.state().acceptsWrites()) {
          overview.directions.add(
              new Direction(
                  home,
                  link.link().remote(),
                  region.name(),
                  link.state(),
                  link.lag(),
                  link.rpoMs()));
        }
      } else if (!region.name().equals(home)) {
        overview.problems.add(
            region.name() + " does not mirror " + home + ".*; run millrace link mesh");
      }
    }
  }

  private void print(Overview overview) {
    overview.owners.forEach((topic, owners) ->
        print(topic + "  owner " + (owners.isEmpty() ? "unknown" : String.join(" and ", owners))));
    for (Direction it : overview.directions) {
      print(
          "%s.*  %s -> %s  %s  lag %s  rpo_ms %s"
              .formatted(
                  it.link,
                  it.from,
                  it.to,
                  it.state,
                  Objects.toString(it.lag, "unknown"),
                  Objects.toString(it.rpoMs, "unknown")));
    }
    overview.unreachable.keySet().forEach(region -> print(region + " did not respond"));
    overview.problems.forEach(problem -> print("error: " + problem));
  }
}
