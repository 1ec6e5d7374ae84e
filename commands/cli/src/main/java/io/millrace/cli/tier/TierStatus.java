package io.millrace.cli.tier;

import io.millrace.admin.health.Observation;
import io.millrace.admin.health.Observations;
import io.millrace.admin.health.StoredRecords;
import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.TopicWords;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.client.GroupOffsets;
import io.millrace.toolkit.tier.StoredPartition;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace tier status`.
@Command(
    name = "status",
    description =
        "Show which offsets of tiered topics are remote, and which are on the leader's disk.")
final class TierStatus extends AdminCommand {
  @Parameters(
      paramLabel = "TOPIC[:N]",
      description = "Topics or partitions (default: all tiered topics).")
  List<String> names = List.of();

  TierStatus(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    List<TopicPartition> partitions =
        TopicWords.partitions(admin, names.isEmpty() ? tiered(admin) : names);
    if (partitions.isEmpty()) {
      console.note("No topic has remote.storage.enable=true.");
      return ExitCode.OK;
    }
    var starts = GroupOffsets.list(admin, partitions, OffsetSpec.earliest());
    var localStarts = GroupOffsets.list(admin, partitions, OffsetSpec.earliestLocal());
    var lastRemote = GroupOffsets.list(admin, partitions, OffsetSpec.latestTiered());
    var ends = GroupOffsets.list(admin, partitions, OffsetSpec.latest());
    var stored = Observations.storedRecords(admin);
    if (stored instanceof Observation.Unknown<?>(String reason)) {
      console.note("Store failures are unknown: " + reason);
    }
    var failures = stored.known().map(StoredRecords::storeFailures).orElse(Map.of());
    starts.forEach((each, start) ->
        print(
            new Status(
                each,
                start,
                Math.max(start, lastRemote.getOrDefault(each, -1L) + 1),
                localStarts.getOrDefault(each, start),
                ends.getOrDefault(each, start),
                failures.get(each))));
    return ExitCode.OK;
  }

  private static List<String> tiered(Admin admin) {
    List<ConfigResource> topics =
        Failures.await("topics", admin.listTopics().names()).stream()
            .sorted()
            .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
            .toList();
    var answers = admin.describeConfigs(topics).values();
    return topics.stream()
        .filter(
            topic -> !Failures.failedWith(UnknownTopicOrPartitionException.class, answers, topic))
        .filter(topic -> isTiered(Failures.await("settings of " + topic.name(), answers, topic)))
        .map(ConfigResource::name)
        .toList();
  }

  private static boolean isTiered(Config settings) {
    ConfigEntry entry = settings.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    return entry != null && Boolean.parseBoolean(entry.value());
  }

  private void print(Status status) {
    if (json.wanted()) {
      console.json(status.toJson());
    } else {
      console.line(status.line());
    }
  }

  /// @param failure what the leader cannot do with the store; null where none is known
  private record Status(
      TopicPartition partition,
      long start,
      long remoteEnd,
      long localStart,
      long end,
      @Nullable String failure) {

    Map<String, Object> toJson() {
      Map<String, Object> object =
          Json.object(
              "topic", partition.topic(),
              "partition", partition.partition(),
              "start", start,
              "remote_end", remoteEnd,
              "local_start", localStart,
              "end", end);
      if (failure != null) {
        object.put("failure", failure);
      }
      return object;
    }

    String line() {
      return partition
          + "  remote "
          + StoredPartition.range(start, remoteEnd)
          + "  local "
          + StoredPartition.range(localStart, end)
          + "  not yet copied "
          + Math.max(0, end - remoteEnd)
          + (failure == null ? "" : "  the leader " + failure);
    }
  }
}
