package io.millrace.cli.records;

import io.millrace.admin.text.ShellCommand;
import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.client.ClientWarnings.Warning;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// The topics that are written to, and how many partitions they have. Asking for one creates it
/// where the cluster does that.
final class Destinations {
  private static final long LOOK_MS = 200;
  private static final long CREATION_NS = TimeUnit.SECONDS.toNanos(2);

  private final Producer<?, ?> producer;
  private final ClientWarnings warnings;
  private final Map<String, Object> config;
  private final Map<String, Integer> partitions = new HashMap<>();

  /// @param config for an admin client
  Destinations(Producer<?, ?> producer, ClientWarnings warnings, Map<String, Object> config) {
    this.producer = producer;
    this.warnings = warnings;
    this.config = config;
  }

  /// How many partitions a topic has.
  ///
  /// @throws CommandFailure if there is no such topic, or if nobody answers in time
  int partitions(String topic) {
    return partitions.computeIfAbsent(topic, this::ask);
  }

  /// @throws CommandFailure if the topic has no such partition
  void requirePartition(String topic, int partition) {
    int count = partitions(topic);
    if (partition < 0 || partition >= count) {
      throw CommandFailure.failed(missing(topic, partition, count), "leave out --partition");
    }
  }

  /// Says that a partition is not there.
  static String missing(String topic, int partition, int count) {
    String there = count == 1 ? "only partition 0" : "partitions 0 to " + (count - 1);
    return "topic " + topic + " has " + there + ", no " + partition;
  }

  private int ask(String topic) {
    long startNs = System.nanoTime();
    var answer = new CompletableFuture<List<PartitionInfo>>();
    Thread.ofVirtual()
        .start(() -> {
          try {
            answer.complete(producer.partitionsFor(topic));
          } catch (RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    boolean asked = false;
    while (true) {
      try {
        return answer.get(LOOK_MS, TimeUnit.MILLISECONDS).size();
      } catch (TimeoutException _) {
        Warning warning = warnings.latest();
        boolean unknown = warning != null && warning.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION;
        if (!asked && unknown && System.nanoTime() - startNs > CREATION_NS) {
          asked = true;
          requireCreation(topic);
        }
      } catch (ExecutionException e) {
        throw warnings.failure("topic " + topic, e.getCause() == null ? e : e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CommandFailure(ExitCode.FAILED, "interrupted", "", e);
      }
    }
  }

  /// Nobody needs to wait for a topic that the cluster will not create.
  private void requireCreation(String topic) {
    try (Admin admin = Admin.create(config)) {
      int broker = admin.describeCluster().nodes().get().iterator().next().id();
      var resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
      Config settings = admin.describeConfigs(List.of(resource)).all().get().get(resource);
      ConfigEntry creates = settings == null ? null : settings.get("auto.create.topics.enable");
      if (creates != null && "false".equals(creates.value())) {
        throw CommandFailure.failed(
            "topic " + topic + " does not exist",
            "create it: " + new ShellCommand("topic create", topic));
      }
    } catch (ExecutionException | KafkaException _) {
      // Who may not see the setting waits for the topic.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
