package io.millrace.cli.quota;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.Futures;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.LimitRequest;
import io.millrace.admin.team.TeamOperations.LimitStatus;
import io.millrace.admin.team.TeamOperations.Use;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Reads, changes and prints the limits of prefixes for the `quota` commands.
record Limits(ManagementClient management, Console console, boolean json) {

  /// Empty if the broker runs Apache Kafka or a release before 0.9.
  Optional<List<LimitStatus>> read() {
    try {
      return Optional.of(Futures.get(management.read(TeamOperations.LIMITS, new NoParameters())));
    } catch (InvalidTopicException
        | UnknownTopicOrPartitionException
        | TopicAuthorizationException
        | ResourceNotFoundException _) {
      return Optional.empty();
    }
  }

  Optional<LimitStatus> find(String prefix) {
    return read()
        .orElseThrow(() ->
            CommandFailure.failed(
                "this broker does not support the limits of a prefix",
                "they need Millrace 0.9 or later on all nodes"))
        .stream()
        .filter(it -> it.limit().prefix().equals(prefix))
        .findAny();
  }

  void write(Limit limit) {
    Failures.await(
        limit.describe(),
        management.apply(
            TeamOperations.SET_LIMIT, UUID.randomUUID().toString(), LimitRequest.of(limit)));
  }

  void print(Limit limit, String result) {
    if (json) {
      Map<String, Object> line = ApiJson.toMap(limit);
      line.put("result", result);
      console.json(line);
    } else {
      console.line(result + "  " + words(limit));
    }
  }

  /// The use is a shell comment, so that the line remains the arguments of `set`.
  void print(LimitStatus status) {
    if (json) {
      Map<String, Object> line = ApiJson.toMap(status.limit());
      line.putAll(ApiJson.toMap(status));
      line.remove("limit");
      console.json(line);
      return;
    }
    console.line(words(status.limit()) + (status.use() instanceof Use use ? comment(use) : ""));
    status.violations().forEach(it -> console.line("  # beyond the limit " + it));
  }

  private static String comment(Use use) {
    return "  # uses "
        + Counts.of(use.partitions(), "partition")
        + " and "
        + ByteCount.text(use.diskBytes())
        + (use.unlimitedTopics() == 0
            ? ""
            : ", besides " + Counts.of(use.unlimitedTopics(), "topic") + " without a size limit");
  }

  private static String words(Limit limit) {
    return ("prefix " + limit.prefix() + " " + limit.values()).strip();
  }
}
