package io.millrace.cli.topic;

import io.millrace.cli.client.AdminCommand;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic hot`.
@Command(
    name = "hot",
    description = {
      "Show partitions with over 1.5 times their even share, the busiest keys, and remedies.",
      "Covers the last 5 to 10 minutes. Needs the Read permission on the topic."
    })
public final class TopicHot extends AdminCommand {
  /// Brokers that are down are not waited for longer than this.
  private static final int PATIENCE_MS = 30_000;

  @Parameters(
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "The topic, hot or not (default: all with a hot partition).")
  @Nullable String topic;

  @Option(
      names = "--plan",
      paramLabel = "N",
      description =
          "Print a placement of the N busiest keys, for the partitioner of millrace-clients.")
  @Nullable Integer plan;

  public TopicHot(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (topic != null && !Topic.isValid(topic)) {
      throw CommandFailure.usage(
          "invalid topic name " + topic, "list the topics: millrace topic list");
    }
    if (plan == null) {
      return;
    }
    if (topic == null) {
      throw CommandFailure.usage("--plan needs a topic", "name it: millrace topic hot TOPIC");
    }
    if (plan < 1 || plan > HotReport.MOST_PINNED) {
      throw CommandFailure.usage(
          "--plan " + plan + ": a plan has 1 to " + HotReport.MOST_PINNED + " keys",
          "begin with 5");
    }
    if (json.wanted()) {
      throw CommandFailure.usage("--plan and --json exclude each other", "give one of them");
    }
  }

  @Override
  protected int run(Admin admin) {
    String name = topic;
    if (name == null) {
      List<HotReport> hot = await("hot partitions", HotReport.ofAll(admin, PATIENCE_MS));
      if (hot.isEmpty() && !json.wanted()) {
        console.note("no partition gets over 1.5 times its share");
      }
      hot.forEach(it -> print(it.withCleanupPolicy(admin)));
      return ExitCode.OK;
    }
    HotReport report =
        await("topic " + name, HotReport.of(admin, name, PATIENCE_MS)).withCleanupPolicy(admin);
    if (plan == null) {
      print(report);
    } else {
      PlacementFile.lines(report, plan).forEach(console::line);
    }
    return ExitCode.OK;
  }

  private void print(HotReport report) {
    if (json.wanted()) {
      console.json(HotText.json(report));
    } else {
      HotText.lines(report).forEach(console::line);
    }
  }

  /// Kafka's brokers know no such question, and take it for the name of a topic.
  private static <T> T await(String what, KafkaFuture<T> answer) {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof InvalidTopicException) {
        throw new CommandFailure(
            ExitCode.FAILED,
            what + ": these brokers do not count traffic by key",
            "this needs Millrace on all brokers; finish the rolling upgrade first",
            e);
      }
      return Failures.await(what, answer);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Failures.await(what, answer);
    }
  }
}
