package io.millrace.console.keys;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.records.mask.Masks;
import io.millrace.admin.records.view.KeyQuery;
import io.millrace.admin.text.Counts;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.advice.HotReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// `GET topic/keys`: how even a topic's partitions are, and its busiest keys.
///
/// Keys are data: only who may read the topic sees them, and none is told where the console masks
/// them.
public record HotKeysCall(ClusterClients clients, Masks masks) implements CallHandler {

  private static final int BUSIEST = 12;
  private static final int OF_A_PARTITION = 3;
  private static final int PATIENCE_SECONDS = 10;

  record Hot(
      @Nullable String sentence,
      @Nullable String idle,
      double even,
      List<Partition> partitions,
      List<Key> keys,
      List<Cure> cures,
      String accuracy,
      Coverage coverage) {}

  record Partition(int partition, double share, List<KeyShare> keys) {}

  record KeyShare(String key, @Nullable String query, double share) {}

  record Key(
      String key,
      @Nullable String query,
      int partition,
      double ofTopic,
      double ofPartition,
      double ofTopicError) {}

  record Cure(String what, double fullest, String cost, @Nullable String command) {}

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    String topic = call.parameter("name");
    if (topic == null || !call.visitor().may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)) {
      throw CallFailure.notFound("This topic");
    }
    call.visitor().require(AclOperation.READ, ResourceType.TOPIC, topic);
    HotReport report = ask(topic);
    if (report.traffic().partitions() == 0 && report.traffic().known().isEmpty()) {
      throw CallFailure.notFound("This topic");
    }
    call.answer(of(report, masks.in(topic).key().isNone()));
  }

  private HotReport ask(String topic) throws CallFailure, InterruptedException {
    try {
      return HotReport.of(clients.admin(), topic, 1_000 * PATIENCE_SECONDS)
          .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .withCleanupPolicy(clients.admin());
    } catch (ExecutionException | TimeoutException e) {
      throw new CallFailure(503, "The partition leaders did not report their traffic in time");
    }
  }

  private static Hot of(HotReport report, boolean keysAreShown) {
    List<Partition> partitions = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    for (PartitionTraffic partition : report.traffic().known()) {
      List<KeyTraffic> busiest = keysAreShown ? partition.keys() : List.of();
      partitions.add(
          new Partition(
              partition.partition(),
              report.share(partition),
              busiest.stream()
                  .limit(OF_A_PARTITION)
                  .map(key ->
                      new KeyShare(
                          key.key().text(), KeyQuery.of(key.key().bytes()), partition.share(key)))
                  .toList()));
      for (KeyTraffic key : busiest) {
        keys.add(
            new Key(
                key.key().text(),
                KeyQuery.of(key.key().bytes()),
                partition.partition(),
                report.ofTopic(partition, key),
                partition.share(key),
                report.errorOfTopic(partition)));
      }
    }
    return new Hot(
        keysAreShown ? report.sentence() : null,
        report.idleNotice(),
        report.even(),
        partitions,
        keys.stream()
            .sorted(Comparator.comparingDouble(Key::ofTopic).reversed())
            .limit(BUSIEST)
            .toList(),
        keysAreShown ? cures(report) : List.of(),
        report.accuracy(),
        keysAreShown
            ? coverage(report.traffic())
            : Coverage.forbidden("console.masks hides the keys of this topic."));
  }

  private static Coverage coverage(TopicTraffic traffic) {
    int missing = traffic.partitions() - traffic.known().size();
    long unsampled =
        traffic.known().stream().filter(it -> it.bytesIn() > 0 && it.sampled() == 0).count();
    return Coverage.failed("No leader has reported " + Counts.of(missing, "partition") + ".")
        .when(missing > 0)
        .and(
            Coverage.cut("The keys of " + Counts.of(unsampled, "partition") + " were not sampled.")
                .when(unsampled > 0));
  }

  private static List<Cure> cures(HotReport report) {
    return report.cures().stream()
        .map(cure ->
            new Cure(
                cure.what(),
                cure.fullest(),
                cure.cost(),
                cure.command().isEmpty() ? null : cure.command()))
        .toList();
  }
}
