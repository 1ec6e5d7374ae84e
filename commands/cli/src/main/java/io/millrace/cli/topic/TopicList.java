package io.millrace.cli.topic;

import io.millrace.admin.text.ByteCount;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace topic list`.
@Command(
    name = "list",
    description = {
      "List topics with partitions, replication factor and size without replication.",
      "Prints only names if the output is not a terminal."
    })
public final class TopicList extends AdminCommand {
  private static final int WATCHED_SECONDS = 2;

  @Option(names = "--internal", description = "Include internal topics.")
  boolean internal;

  @Option(names = "--names", description = "Print only names, even on a terminal.")
  boolean onlyNames;

  @Option(
      names = {"-l", "--long"},
      description = "Print all columns, even without a terminal.")
  boolean detailed;

  @Option(
      names = "--rate",
      description = "Sample for two seconds, and show each topic's incoming bytes per second.")
  boolean rate;

  public TopicList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    Map<String, TopicListing> topics =
        new TreeMap<>(
            Failures.await(
                "topics",
                admin
                    .listTopics(new ListTopicsOptions().listInternal(internal))
                    .namesToListings()));
    if (!json.wanted() && (onlyNames || !(detailed || rate || console.shown()))) {
      topics.keySet().forEach(console::line);
      return ExitCode.OK;
    }
    Map<String, TopicDescription> described = describe(admin, topics.keySet());
    TopicSizes before = rate ? TopicSizes.of(admin) : null;
    if (rate) {
      watch();
    }
    TopicSizes sizes = TopicSizes.of(admin);
    int width = topics.keySet().stream().mapToInt(String::length).max().orElse(0);
    for (TopicListing topic : topics.values()) {
      TopicDescription details = described.get(topic.name());
      if (details != null) {
        print(topic, details, sizes.of(details), growth(details, before, sizes), width);
      }
    }
    return ExitCode.OK;
  }

  private static void watch() {
    try (var _ = Deadline.current().pause()) {
      Thread.sleep(WATCHED_SECONDS * 1_000L);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Bytes a second that one copy has grown by; 0 where retention has deleted more, −1 where a size
  /// is unknown.
  private static long growth(TopicDescription topic, @Nullable TopicSizes before, TopicSizes now) {
    long earlier = before == null ? -1 : before.of(topic);
    long bytes = now.of(topic);
    return earlier < 0 || bytes < 0 ? -1 : Math.max(0, bytes - earlier) / WATCHED_SECONDS;
  }

  /// Without those that were deleted since they were listed.
  private static Map<String, TopicDescription> describe(Admin admin, Collection<String> names) {
    Map<String, TopicDescription> described = new TreeMap<>();
    var answers = admin.describeTopics(names).topicNameValues();
    for (String name : names) {
      if (!Failures.failedWith(UnknownTopicOrPartitionException.class, answers, name)) {
        described.put(name, Failures.await("topic " + name, answers, name));
      }
    }
    return described;
  }

  private void print(
      TopicListing topic, TopicDescription details, long bytes, long growth, int width) {
    int partitions = details.partitions().size();
    int replicas =
        details.partitions().stream().mapToInt(each -> each.replicas().size()).max().orElse(0);
    if (json.wanted()) {
      Map<String, Object> line =
          Json.object(
              "topic", topic.name(),
              "id", topic.topicId().toString(),
              "internal", topic.isInternal(),
              "partitions", partitions,
              "replicas", replicas);
      if (bytes >= 0) {
        line.put("bytes", bytes);
      }
      if (growth >= 0) {
        line.put("bytes_per_second", growth);
      }
      console.json(line);
    } else {
      console.line(
          topic.name()
              + " ".repeat(width - topic.name().length())
              + "  partitions "
              + partitions
              + "  replicas "
              + replicas
              + "  "
              + (bytes < 0 ? "size unknown" : ByteCount.text(bytes))
              + (growth < 0 ? "" : "  " + ByteCount.text(growth) + "/s"));
    }
  }
}
