package io.millrace.cli.topic;

import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import picocli.CommandLine.Command;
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

  public TopicAlter(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    review(admin, new AddPartitions(name, partitions), true);
    Failures.await(
        "topic " + name,
        admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions))).all());
    if (json.wanted()) {
      console.json(Json.object("topic", name, "partitions", partitions));
    } else {
      console.line("topic " + name + " has " + partitions + " partitions");
    }
    return ExitCode.OK;
  }
}
