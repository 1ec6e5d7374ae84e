package io.millrace.linking.mirror;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.ResponseHandler;
import io.millrace.replication.fetcher.FetchPipeline;
import io.millrace.replication.fetcher.FetchResponseReader;
import io.millrace.replication.fetcher.FetchSessionHandler;
import io.millrace.replication.fetcher.FetchSessionHandler.Key;
import io.millrace.replication.fetcher.FetchWindow;
import io.millrace.replication.follower.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Fetches from one source broker over one connection, as a `read_uncommitted` consumer. Records go
/// from the receive buffer to the log. A Millrace source pipelines its responses; Apache Kafka gets
/// one request at a time. Any failure ends the fetcher and returns its partitions to the shard.
final class MirrorFetcher {
  private static final int TIMEOUT_MS = 30_000;
  private static final int MAX_THROTTLE_MS = 600_000;

  /// Bounds the RPO that an idle link reports.
  private static final int MAX_WAIT_MS = 200;

  /// Large, because Apache Kafka sends one response per round trip.
  static final int MAX_BYTES = 8 << 20;

  /// The offsets that an incremental response confirms by omitting the partition.
  private record Reported(long highWatermark, long logStartOffset) {}

  private final MirrorShard shard;
  private final Node broker;
  private final PeerConnection connection;
  private final SequencedMap<Key, MirrorPartition> partitions = new LinkedHashMap<>();

  /// Restarted, and without a usable response since.
  private final Set<MirrorPartition> unanswered = new LinkedHashSet<>();

  /// The partitions whose log end the next request states.
  private final Set<MirrorPartition> changed = new LinkedHashSet<>();

  private final Map<Key, Reported> reported = new HashMap<>();
  private final FetchSessionHandler session = new FetchSessionHandler(true);
  private final FetchResponseReader reader = new FetchResponseReader();
  private final FetchPipeline pipeline;
  private int throttleTimers;
  private boolean ready;
  private boolean restarted;
  private volatile long readNanos = Long.MIN_VALUE;
  private volatile long respondedNanos = Long.MIN_VALUE;

  MirrorFetcher(MirrorShard shard, Node broker, RemoteMetadata source) {
    this.shard = shard;
    this.broker = broker;
    this.pipeline = new FetchPipeline(shard.loop(), shard::nanos, this::fetch);
    this.connection =
        source
            .peers()
            .connection(
                broker.host(),
                broker.port(),
                shard.loop(),
                RemoteCluster.CLIENT_ID,
                RemoteCluster.TIMEOUT_MS,
                FetchWindow.MAX_IN_FLIGHT,
                PeerObserver.NONE);
    shard.loop().execute(() -> checkCluster(source.identity()));
  }

  /// Linked clusters share topic ids, so a host name that has moved would go unnoticed otherwise.
  private void checkCluster(ClusterIdentity expected) {
    connection.send(
        PeerRequest.of(ClusterIncarnation.request()),
        RemoteCluster.TIMEOUT_MS,
        ResponseHandler.parsed(
            ApiKeys.DESCRIBE_CLUSTER,
            response -> {
              ready = expected.hasSameHistory(Requests.identity(response));
              if (ready) {
                fetch();
              } else {
                fail("it belongs to another cluster, or its cluster was replaced or restored");
              }
            },
            failure -> fail(failure.reason())));
  }

  Node broker() {
    return broker;
  }

  /// No later than the time at which the source built the last response. Any thread.
  long readNanos() {
    return readNanos;
  }

  /// When the last response arrived. Any thread.
  long respondedNanos() {
    return respondedNanos;
  }

  /// Starts or restarts reading at the partition's log end, with the next request.
  void add(MirrorPartition partition) {
    partitions.put(partition.key, partition);
    partition.freeze();
    partition.fetcher = this;
    partition.restartedIn = pipeline.nextRequestNumber();
    partition.streaming = false;
    changed.add(partition);
    unanswered.add(partition);
    restarted = true;
  }

  void remove(MirrorPartition partition) {
    partitions.remove(partition.key, partition);
    partition.freeze();
    partition.fetcher = null;
    changed.remove(partition);
    session.forget(partition.key);
    unanswered.remove(partition);
  }

  boolean isEmpty() {
    return partitions.isEmpty();
  }

  void close() {
    ready = false;
    shard.onClosed(this);
    connection.close();
  }

  void fetch() {
    if (!ready || throttleTimers > 0) {
      return;
    }
    if (pipeline.inFlight() == 0) {
      send(MAX_BYTES);
    } else if (hasRoom() && (restarted || pipeline.isPacedRequestDue())) {
      send(pipeline.window().requestBytes());
    }
    if (hasRoom()) {
      pipeline.schedulePacedRequest();
    }
  }

  private boolean hasRoom() {
    return session.isPipelined() && pipeline.inFlight() < pipeline.window().maxInFlight();
  }

  private void send(int maxBytes) {
    changed.forEach(partition -> partition.addTo(session));
    changed.clear();
    FetchRequestData request = session.nextRequest().setMinBytes(1).setMaxBytes(maxBytes);
    request.setMaxWaitMs(restarted ? 0 : MAX_WAIT_MS);
    restarted = false;
    pipeline.onRequest(shard.nanos());
    connection.send(
        Requests.byTopicId(request),
        TIMEOUT_MS,
        new ResponseHandler() {
          @Override
          public void onResponse(short version, ByteBuffer body) {
            read(body);
          }

          @Override
          public void onFailure(PeerFailure failure) {
            fail(failure.reason());
          }
        });
  }

  private void read(ByteBuffer body) {
    int bytes = body.remaining();
    long number = pipeline.onResponse(bytes);
    long sentNanos = pipeline.sentNanos();
    respondedNanos = pipeline.receivedNanos();
    int throttleMs =
        bytes < Integer.BYTES ? 0 : Math.clamp(body.getInt(body.position()), 0, MAX_THROTTLE_MS);
    connection.onThrottleTime(throttleMs);
    reader.read(
        body,
        (fetched, records) -> {
          var key = new Key(fetched.topicId, fetched.index);
          if (fetched.error == Errors.NONE && fetched.highWatermark >= 0) {
            reported.put(key, new Reported(fetched.highWatermark, fetched.logStartOffset));
          } else {
            reported.remove(key);
          }
          if (partitions.get(key) instanceof MirrorPartition partition
              && partition.restartedIn <= number) {
            handle(new PartitionResponse(shard, this, partition, fetched, records, sentNanos));
          }
        });
    if (reader.error() != Errors.NONE) {
      fail(reader.error().name());
      return;
    }
    if (!session.onResponse(reader)) {
      session.reset();
      changed.clear();
      changed.addAll(partitions.values());
    } else if (session.isPipelined()) {
      pipeline.onHeld(reader.heldNanos());
    }
    // A throttled response is empty even if there are new records.
    if (throttleMs == 0) {
      readNanos = sentNanos + Math.max(0, reader.heldNanos());
      handleOmitted(number, sentNanos);
    } else {
      waitForThrottle(throttleMs);
    }
    fetch();
  }

  /// KIP-219. A request sent earlier might be read after its SASL session has expired.
  private void waitForThrottle(int throttleMs) {
    throttleTimers++;
    shard
        .loop()
        .schedule(
            throttleMs * 1_000_000L,
            () -> {
              throttleTimers--;
              fetch();
            });
  }

  /// A partition that restarts within its session is omitted until it changes at the source.
  private void handleOmitted(long number, long sentNanos) {
    for (MirrorPartition partition : List.copyOf(unanswered)) {
      if (partition.restartedIn <= number && reported.get(partition.key) instanceof Reported last) {
        var fetched = new FetchedPartition();
        fetched.highWatermark = last.highWatermark;
        fetched.logStartOffset = last.logStartOffset;
        handle(
            new PartitionResponse(
                shard, this, partition, fetched, ByteBuffer.allocate(0), sentNanos));
      }
    }
  }

  private void handle(PartitionResponse response) {
    if (response.lacksOverlap()) {
      // The source is downloading the batch, or other partitions have filled the response.
      Verification check = response.partition().verification;
      check.onUnreadable(shard.nanos());
      if (!check.isPending()) {
        add(response.partition());
      }
    } else {
      unanswered.remove(response.partition());
      response.apply();
    }
  }

  void onAppended(MirrorPartition partition, FetchedPartition fetched, long sentNanos) {
    long end = partition.partition.logEndOffset();
    partition.onFetched(end, fetched, sentNanos);
    if (fetched.recordsLength == 0) {
      return;
    }
    shard.onBytes(fetched.recordsLength);
    // Without a session, the order of the request decides which partitions get room.
    partitions.putLast(partition.key, partition);
    long waitNanos = partition.partition.appendWaitNanos();
    if (waitNanos > 0) {
      shard.delay(partition, waitNanos);
    } else if (fetched.readOffset >= 0 && end != fetched.nextOffset) {
      add(partition);
    } else {
      partition.streaming = fetched.readOffset >= 0;
      changed.add(partition);
      pipeline.window().onRecords(shard.nanos());
    }
  }

  private void fail(String reason) {
    String error = "Cannot fetch from " + connection.address() + ": " + reason;
    List.copyOf(partitions.values()).forEach(partition -> shard.retry(partition, error));
    close();
  }
}
