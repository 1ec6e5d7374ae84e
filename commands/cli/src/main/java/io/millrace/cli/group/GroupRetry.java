package io.millrace.cli.group;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.report.ShareRetry;
import io.millrace.admin.text.Counts;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group retry`.
@Command(
    name = "retry",
    description = {
      "Deliver a share group's failed records again, to that group only.",
      "They were rejected or reached the delivery limit, and have no dead letter."
    })
public final class GroupRetry extends AdminCommand {
  @Parameters(paramLabel = "GROUP", description = "The share group.")
  String group = "";

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "Only the records of this topic. Repeatable.")
  List<String> topics = List.of();

  @Option(names = "--discard", description = "Give the records up instead.")
  boolean discard;

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  public GroupRetry(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    if (Failures.call("group " + group, () -> new GroupReader(admin).read(group)).type()
        != GroupType.SHARE) {
      throw CommandFailure.failed(
          group + " is not a share group",
          "move a consumer group with: millrace group reset-offsets");
    }
    var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
    var request = new ShareRetry.Request(group, topics, discard);
    ShareRetry plan = plan(management, request);
    if (execute) {
      Failures.await(
          "group " + group,
          management.apply(ShareRetry.OPERATION, UUID.randomUUID().toString(), request));
    }
    if (json.wanted()) {
      console.json(Json.object("plan", ApiJson.toMap(plan), "executed", execute));
    } else {
      print(plan);
    }
    return ExitCode.OK;
  }

  private ShareRetry plan(ManagementClient management, ShareRetry.Request request) {
    try {
      return Futures.get(management.read(ShareRetry.OPERATION, request));
    } catch (InvalidTopicException | ResourceNotFoundException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          client.bootstrap() + " keeps no failed records",
          "it runs Apache Kafka or a release before 0.9",
          e);
    }
  }

  private void print(ShareRetry plan) {
    for (ShareRetry.Partition it : plan.partitions()) {
      console.line(
          "%s-%s  %s to %s%s%s"
              .formatted(
                  it.topic(),
                  it.partition(),
                  Counts.of(it.records(), "failed record"),
                  discard ? "discard" : "deliver again",
                  it.remaining() > 0 ? "  remaining " + it.remaining() : "",
                  it.lost() > 0 ? "  no longer kept " + it.lost() : ""));
    }
    console.flush();
    if (plan.partitions().isEmpty()) {
      console.note("The group has no failed records.");
    } else if (!execute) {
      console.note("Nothing was changed. Add --execute to apply this plan.");
    } else if (plan.partitions().stream().anyMatch(it -> it.remaining() > 0)) {
      console.note("Repeat this command for the remaining records when these are finished.");
    }
  }
}
