package io.millrace.linking.atomicity;

import io.millrace.linking.cut.ClosedCut;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.cut.LogEvent;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.Requests;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Reads all logs of one [ClosedCut]: the internal topics from the source, and the transactional
/// batches from the mirror leaders. Each broker has one request in flight.
final class CutInput {
  private static final int FETCH_WAIT_MS = 500;
  private static final int PARTITION_BYTES = 1 << 20;
  private static final int RESPONSE_BYTES = 16 << 20;
  private static final int RETRY_MS = 250;

  final ClosedCut cut;

  /// Whether a transaction was read since this was last cleared.
  boolean sawTransactions;

  /// Why the internal topics cannot be read on from the cut's positions.
  @Nullable String failure;

  private final LinkHost host;
  private final Set<Node> fetching = new HashSet<>();
  private final Set<Integer> scanning = new TreeSet<>();

  /// Responses have a size limit, so the logs that have waited longest for records come first.
  private final Map<TopicPartition, Long> lastTurns = new HashMap<>();

  private long turns;

  CutInput(LinkHost host, CutSnapshot from) {
    this.host = host;
    this.cut = new ClosedCut(from);
  }

  void fetch(RemoteCluster remote, SourceLogs source) {
    Map<Node, Map<TopicPartition, FetchRequest.PartitionData>> byLeader = new LinkedHashMap<>();
    cut.partitions().stream()
        .filter(partition -> Topic.isInternal(partition.topic()))
        .sorted(Comparator.comparingLong(partition -> lastTurns.getOrDefault(partition, 0L)))
        .forEach(partition -> {
          if (source.leader(partition) instanceof Node leader && !fetching.contains(leader)) {
            byLeader
                .computeIfAbsent(leader, _ -> new LinkedHashMap<>())
                .put(
                    partition,
                    new FetchRequest.PartitionData(
                        source.topicId(partition),
                        cut.position(partition),
                        -1,
                        PARTITION_BYTES,
                        Optional.empty()));
          }
        });
    byLeader.forEach((leader, partitions) -> {
      fetching.add(leader);
      short version = ApiKeys.FETCH.latestVersion(false);
      var request =
          FetchRequest.Builder.forConsumer(version, FETCH_WAIT_MS, 1, partitions)
              .setMaxBytes(RESPONSE_BYTES)
              .build(version);
      remote
          .send(leader, Requests.byTopicId(request.data()))
          .thenApply(response -> onFetched(source, partitions, (FetchResponseData) response))
          .whenComplete((ok, _) ->
              host.after(Boolean.TRUE.equals(ok) ? 0 : RETRY_MS, () -> fetching.remove(leader)));
    });
  }

  private boolean onFetched(
      SourceLogs source,
      Map<TopicPartition, FetchRequest.PartitionData> asked,
      FetchResponseData response) {
    boolean ok = response.errorCode() == Errors.NONE.code();
    for (var topic : response.responses()) {
      for (var data : topic.partitions()) {
        var partition =
            new TopicPartition(source.metadata().name(topic.topicId()), data.partitionIndex());
        long from = Objects.requireNonNull(asked.get(partition)).fetchOffset;
        List<LogEvent> events = new ArrayList<>();
        try {
          Errors.forCode(data.errorCode()).maybeThrow();
          long next =
              new StateRecords(source.link())
                  .decode(partition.topic(), FetchResponse.recordsOrFail(data), from, events);
          append(partition, from, events, next);
          if (next > from) {
            lastTurns.put(partition, ++turns);
          }
        } catch (RetriableException _) {
          ok = false;
        } catch (RuntimeException e) {
          failure = "cannot read " + partition + " at offset " + from + ": " + e;
        }
      }
    }
    return ok;
  }

  /// @param joining partitions to add to the cut
  void scan(Collection<TopicPartition> joining) {
    Map<TopicPartition, Long> positions = cut.positions();
    joining.forEach(partition -> positions.putIfAbsent(partition, MirrorLeaders.START));
    Map<Integer, List<MirrorLeaders.ScanPosition>> byLeader = new TreeMap<>();
    positions.forEach((partition, offset) -> {
      if (!Topic.isInternal(partition.topic())
          && host.image().topics().getTopic(partition.topic()) instanceof TopicImage topic
          && topic.partitions().get(partition.partition()) instanceof PartitionRegistration state
          && state.hasLeader()
          && !scanning.contains(state.leader)) {
        byLeader
            .computeIfAbsent(state.leader, _ -> new ArrayList<>())
            .add(new MirrorLeaders.ScanPosition(partition, offset));
      }
    });
    byLeader.forEach((leader, asked) -> {
      scanning.add(leader);
      // Responses have a size limit, and no partition may always be last.
      Collections.rotate(asked, host.random(asked.size()));
      host.brokers()
          .call(leader, MirrorLeaders.SCAN, new MirrorLeaders.ScanRequest(asked))
          .thenAccept(scans ->
              scans.forEach(
                  scan -> onScanned(scan, Objects.requireNonNull(positions.get(scan.partition())))))
          .whenComplete((_, error) ->
              host.after(error == null ? 0 : RETRY_MS, () -> scanning.remove(leader)));
    });
  }

  private void onScanned(TransactionScan scan, long from) {
    if (cut.position(scan.partition()) < 0) {
      cut.track(scan.partition(), scan.nextOffset());
    } else {
      append(
          scan.partition(),
          from,
          scan.batches().stream().map(TransactionScan.ScannedBatch::toEvent).toList(),
          scan.nextOffset());
    }
  }

  /// After an election, two leaders may respond for the same offset.
  private void append(TopicPartition partition, long from, List<LogEvent> events, long next) {
    if (cut.position(partition) == from) {
      sawTransactions |=
          events.stream()
              .anyMatch(
                  event -> event instanceof LogEvent.Marker || event instanceof LogEvent.Data);
      cut.append(partition, events, next, host.nanos() / 1_000_000);
    }
  }
}
