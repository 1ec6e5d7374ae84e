package io.millrace.replication.repair;

import io.millrace.log.epoch.EpochEnd;
import io.millrace.peer.PeerConnection;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.follower.CutPoint;
import io.millrace.replication.follower.FetchedPartition;
import io.millrace.replication.partition.LogComparison;
import io.millrace.replication.partition.LogComparison.Fetch;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drives the [LogComparison] of each elected replica, and fetches the records that it lacks from
/// its followers. Lives on one connection loop.
public final class TailCopies {

  private static final Logger LOG = LoggerFactory.getLogger(TailCopies.class);
  private static final long POLL_NANOS = 100_000_000L;
  private static final int MAX_IN_FLIGHT = 8;
  private static final int FETCH_BYTES = 1 << 20;

  /// Responses in a row without usable records, one per poll, before a follower is given up.
  /// Responses of a follower that is loading its records do not count.
  private static final int MAX_FAILURES = 100;

  private final FetcherHost host;
  private final EventLoop loop;
  private final Map<Partition, Copy> waiting = new LinkedHashMap<>();
  private final SequencedSet<Copy> due = new LinkedHashSet<>();
  private final Map<Integer, PeerConnection> connections = new LinkedHashMap<>();
  private int inFlight;
  private boolean scheduled;

  public TailCopies(FetcherHost host) {
    this.host = host;
    this.loop = host.world().loops().getFirst();
  }

  /// Polls the partition now, and then until it stops waiting. Any thread, also under a guard.
  public void watch(Partition partition) {
    loop.execute(() -> {
      due.add(waiting.computeIfAbsent(partition, Copy::new));
      proceed();
    });
  }

  private void proceed() {
    while (inFlight < MAX_IN_FLIGHT && !due.isEmpty()) {
      due.removeFirst().poll();
    }
    if (waiting.isEmpty()) {
      connections.values().forEach(PeerConnection::close);
      connections.clear();
    } else if (!scheduled) {
      scheduled = true;
      loop.schedule(
          POLL_NANOS,
          () -> {
            scheduled = false;
            due.addAll(waiting.values());
            proceed();
          });
    }
  }

  private final class Copy {
    private final Partition partition;
    private final LogComparison comparison;
    private boolean fetching;
    private boolean announced;
    private int failures;

    Copy(Partition partition) {
      this.partition = partition;
      this.comparison = partition.comparison();
    }

    void poll() {
      if (fetching) {
        return;
      }
      if (comparison.poll() instanceof Fetch fetch) {
        send(fetch);
      } else if (!comparison.isWaiting()) {
        waiting.remove(partition);
      }
    }

    private void send(Fetch fetch) {
      PeerConnection source =
          connections.computeIfAbsent(
              fetch.source(),
              broker -> host.connectionTo(broker, loop, "replica-repair-", MAX_IN_FLIGHT));
      if (source == null) {
        comparison.forget(fetch);
        return;
      }
      FetchPartition position =
          new FetchPartition()
              .setCurrentLeaderEpoch(fetch.leaderEpoch())
              .setFetchOffset(Math.max(fetch.offset(), fetch.sourceStart()))
              .setLastFetchedEpoch(fetch.sourceStart() > fetch.offset() ? -1 : fetch.lastEpoch())
              .setPartitionMaxBytes(FETCH_BYTES);
      // Only a consumer's fetch is served by Kafka's followers, and from remote storage.
      boolean asLeader = failures % 2 == 0;
      fetching = true;
      inFlight++;
      new PeerFetch(
              host,
              source,
              partition.id(),
              asLeader,
              /* loadWaitMs= */ 0,
              (fetched, bytes) -> {
                if (fetched.error != PeerFetch.LOADING) {
                  onFetched(fetch, fetched, bytes);
                }
                endFetch();
              },
              () -> onFailure(fetch, source))
          .send(position);
    }

    private void onFailure(Fetch fetch, PeerConnection source) {
      comparison.forget(fetch);
      // The broker may return at another address.
      if (connections.remove(fetch.source(), source)) {
        source.close();
      }
      endFetch();
    }

    private void endFetch() {
      fetching = false;
      inFlight--;
      loop.execute(TailCopies.this::proceed);
    }

    private void onFetched(Fetch fetch, FetchedPartition fetched, ByteBuffer bytes) {
      if (fetched.error == Errors.NONE
          && fetch.sourceStart() > fetch.offset()
          && (fetched.recordsLength > 0 || fetched.highWatermark <= fetch.sourceStart())) {
        ByteBuffer batches =
            ByteBuffer.allocate(fetched.recordsLength)
                .put(0, bytes, fetched.recordsAt, fetched.recordsLength);
        host.world().workers().execute(() -> comparison.restartAt(fetch, batches));
      } else if (fetched.recordsLength > 0 && comparison.append(fetch, fetched, bytes)) {
        if (!announced) {
          LOG.warn(
              "{} ends at offset {}, and copies further records from broker {} before it leads",
              partition,
              fetch.offset(),
              fetch.source());
        }
        announced = true;
        failures = 0;
        due.add(this);
      } else if (++failures >= MAX_FAILURES) {
        giveUp(fetch);
      } else if (fetched.divergingEpoch >= 0) {
        onDiverged(fetch, new EpochEnd(fetched.divergingEpoch, fetched.divergingEndOffset));
      } else if (fetched.error == Errors.OFFSET_OUT_OF_RANGE) {
        comparison.forget(fetch);
      }
    }

    private void onDiverged(Fetch fetch, EpochEnd sourceEnd) {
      var point = new CutPoint.Diverged(fetch.offset(), fetch.lastEpoch(), sourceEnd);
      if (comparison.mayTruncate(fetch, point)) {
        host.world().workers().execute(() -> comparison.truncate(fetch, point));
      } else {
        giveUp(fetch);
      }
    }

    private void giveUp(Fetch fetch) {
      failures = 0;
      comparison.giveUp(fetch);
    }
  }
}
