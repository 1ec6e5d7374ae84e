package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Counts;
import io.millrace.cli.command.AcceptOption;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace link mesh`.
@Command(
    name = "mesh",
    description = {
      "Link regions that all accept writes: each mirrors the others' topics REGION.*.",
      "Repeat it to add a region, or to change the workers."
    })
final class LinkMesh extends MeshCommand {
  private static final int MAX_PATTERNS = 20;

  private record Change(Region region, LinkSpec link, LinkPlan plan) {}

  @Option(
      names = "--workers",
      split = ",",
      paramLabel = "PATTERN",
      description =
          "All groups whose offsets move with a topic's owner (default: unchanged). The others are views.")
  @Nullable List<String> workers;

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  @Mixin AcceptOption accept = new AcceptOption();

  LinkMesh(Console console) {
    super(console);
  }

  @Override
  int run() {
    if (!failures.isEmpty()) {
      throw failures.values().iterator().next();
    }
    requireAllRegions();
    List<String> groups =
        (workers == null
                ? links().flatMap(it -> it.link().groupsInclude().stream())
                : workers.stream())
            .filter(it -> !it.isEmpty())
            .distinct()
            .toList();
    List<Change> changes =
        Stream.concat(names.stream(), links().map(it -> it.link().name()))
            .distinct()
            .flatMap(home -> plan(home, groups))
            .toList();
    List<String> patterns = patterns(changes);
    if (!json.wanted()) {
      changes.forEach(this::print);
      printSubscriptions(patterns, groups);
    }
    List<Change> due = changes.stream().filter(it -> it.plan.changesLink()).toList();
    if (execute) {
      // No region changes unless all may.
      accept.require(
          Review.of(
              due.stream().flatMap(it -> it.plan.review().risks().stream()).distinct().toList()));
      due.forEach(this::apply);
    }
    if (json.wanted()) {
      console.json(
          Json.object(
              "links",
              changes.stream()
                  .map(
                      it -> Json.object("region", it.region.name(), "plan", ApiJson.toMap(it.plan)))
                  .toList(),
              "subscriptions",
              patterns,
              "workers",
              groups,
              "worker_client_id",
              LinkedTopic.WORKER_CLIENT_ID,
              "executed",
              execute));
    } else if (execute) {
      print(Counts.of(due.size(), "link") + " changed");
    } else if (!due.isEmpty()) {
      console.note("Nothing was changed. Add --execute to apply this plan.");
    }
    return ExitCode.OK;
  }

  private void requireAllRegions() {
    List<String> omitted =
        links()
            .flatMap(it -> it.link().regions().stream())
            .filter(it -> !names.contains(it))
            .distinct()
            .toList();
    if (!omitted.isEmpty() && !accept.names().contains(Risk.Kind.TWO_WRITERS.toString())) {
      throw CommandFailure.failed(
          "the mesh also has the regions " + String.join(", ", omitted),
          "name them too; if they are lost for good, remove them with --accept two-writers");
    }
  }

  private Stream<Change> plan(String home, List<String> groups) {
    List<String> owners = owners(home);
    if (owners.size() != 1) {
      throw CommandFailure.failed(
          "the topics " + home + ".* have " + Counts.of(owners.size(), "owner"),
          "complete their switch first; see millrace link regions " + String.join(" ", names));
    }
    LinkSpec link = LinkSpec.inMesh(home, owners.getFirst(), names, groups);
    return regions.stream()
        .filter(region -> region.links().containsKey(home) || !owners.contains(region.name()))
        .map(region ->
            new Change(
                region,
                link,
                Failures.call(
                    "region " + region.name(),
                    () -> region.client().plan(LinkOperations.CREATE, link))));
  }

  private void apply(Change change) {
    LinkClient client = change.region.client();
    Failures.call(
        "region " + change.region.name(),
        () -> {
          client.apply(
              LinkOperations.CREATE, change.link.accepting(change.plan.review().requiredConsent()));
          return client.await(change.link.name(), Duration.ofSeconds(timeoutSeconds), _ -> true);
        });
  }

  private static List<String> patterns(List<Change> changes) {
    String homes =
        changes.stream().map(it -> it.link.name()).distinct().collect(Collectors.joining("|"));
    List<String> topics =
        changes.stream()
            .flatMap(it -> it.plan.topics().stream())
            .map(topic -> topic.substring(topic.indexOf('.') + 1))
            .distinct()
            .sorted()
            .toList();
    return (topics.isEmpty() ? List.of("TOPIC") : topics)
        .stream().map(topic -> "^(" + homes + ")[.]" + topic.replace(".", "[.]") + "$").toList();
  }

  private void print(Change change) {
    LinkPlan plan = change.plan;
    print(
        "%s: link %s, owner %s, %s: %s"
            .formatted(
                change.region.name(),
                change.link.name(),
                change.link.remote(),
                Counts.of(plan.topics().size(), "topic"),
                plan.from() == null
                    ? "new"
                    : plan.changesLink() ? String.join(" ", plan.steps()) : "unchanged"));
    plan.warnings().forEach(warning -> print("  warning: " + warning));
  }

  private void printSubscriptions(List<String> patterns, List<String> groups) {
    print("Subscribe in every region, with auto.offset.reset=earliest:");
    patterns.stream().limit(MAX_PATTERNS).forEach(pattern -> print("  " + pattern));
    if (patterns.size() > MAX_PATTERNS) {
      print("  ... (--json lists all)");
    }
    print(
        "Workers ("
            + (groups.isEmpty() ? "none; see --workers" : String.join(", ", groups))
            + ") get the topics that their region owns, if they also set:");
    print("  client.id=" + LinkedTopic.WORKER_CLIENT_ID);
    print("  metadata.max.age.ms=1000 (librdkafka: topic.metadata.refresh.interval.ms)");
    print("  heartbeat.interval.ms=1000");
    print("All other groups are views: they get every record in each region.");
    console.flush();
  }
}
