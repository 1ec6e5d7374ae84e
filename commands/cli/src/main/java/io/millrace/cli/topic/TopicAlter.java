package io.millrace.cli.topic;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.plan.Review;
import io.millrace.cli.client.Change;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic alter`.
@Command(
    name = "alter",
    description = {
      "Add partitions to a topic. For settings, use `config set topic NAME`.",
      "Keys may then map to other partitions."
    })
public final class TopicAlter extends ReviewedCommand {
  @Parameters(paramLabel = "NAME", description = "The topic.")
  String name = "";

  @Option(
      names = {"-p", "--partitions"},
      required = true,
      paramLabel = "N",
      description = "The new partition count.")
  int partitions;

  @Mixin Change change = new Change();

  public TopicAlter(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    boolean acts = change.acts();
    Review review = review(admin, new AddPartitions(name, partitions), acts);
    Failures.await(
        "topic " + name,
        admin
            .createPartitions(
                Map.of(name, NewPartitions.increaseTo(partitions)),
                new CreatePartitionsOptions().validateOnly(!acts))
            .all());
    if (json.wanted()) {
      console.json(
          Json.object(
              "topic",
              name,
              "partitions",
              partitions,
              "result",
              acts ? "altered" : "would be altered",
              "review",
              ApiJson.toMap(review)));
    } else {
      console.line(
          "topic " + name + (acts ? " has " : " would have ") + partitions + " partitions");
    }
    return ExitCode.OK;
  }
}
