package io.millrace.toolkit.load.client;

import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.wire.Requests;
import io.millrace.toolkit.load.wire.Responses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Fetches one consumer's partitions from one leader, in a fetch session if the broker grants one.
/// As in Kafka's consumer, a [Validation] precedes the first fetch in a new leader epoch.
final class FetchConnection extends Connection implements Responses.FetchedPartition {
  private static final long CURRENT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Ordered by partition.
  private final List<Subscription> subscriptions = new ArrayList<>(1);

  private final Validation validation = new Validation();
  private short version;
  private long requestedNanos;
  private int sessionId;

  /// 0 makes the next request a full one, which replaces the session.
  private int sessionEpoch;

  private boolean hasChanged;
  private boolean hasFailed;
  private boolean isBackingOff;
  private long respondedNanos;

  /// Rotates the order in full requests, since a response has room for the first partitions only.
  private int first;

  FetchConnection(LoadLoop loop, Broker broker) {
    super(loop, broker);
  }

  void add(Subscription subscription) {
    subscriptions.add(-indexOf(subscription.partition) - 1, subscription);
    onChanged();
  }

  void remove(Subscription subscription) {
    subscriptions.remove(indexOf(subscription.partition));
    onChanged();
  }

  /// One of its partitions has a new leader or leader epoch, which ends the back-off after an
  /// error.
  void onChanged() {
    hasChanged = true;
    if (isBackingOff) {
      isBackingOff = false;
      loop.resume(this);
    }
    loop.wake(this);
  }

  /// A binary search, with the result of `Arrays.binarySearch`.
  private int indexOf(int partition) {
    int low = 0;
    for (int high = subscriptions.size() - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      int found = subscriptions.get(middle).partition;
      if (found == partition) {
        return middle;
      } else if (found < partition) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /// Whether a recent response confirms the state of its subscriptions. A throttled one does not.
  boolean isCurrent() {
    return LoadLoop.nowNanos() - respondedNanos < CURRENT_NANOS;
  }

  @Override
  boolean isNeeded() {
    return !subscriptions.isEmpty();
  }

  @Override
  boolean isReady() {
    return super.isReady() && subscriptions.stream().allMatch(each -> each.isServed);
  }

  @Override
  void onVersions(ApiVersionsResponseData versions) {
    version = loop.requests.version(ApiKeys.FETCH, versions);
    validation.onVersions(versions);
  }

  @Override
  void writeRequests(ByteBuffer out) {
    if (inFlight() > 0
        || subscriptions.isEmpty()
        || !loop.consumers.mayFetch(this, subscriptions.getFirst().consumer)) {
      return;
    }
    requestedNanos = LoadLoop.nowNanos();
    hasFailed = false;
    isBackingOff = false;
    if (hasChanged) {
      hasChanged = false;
      sessionEpoch = 0;
      if (validation.tryBegin(this, subscriptions, out)) {
        return;
      }
    }
    int size = subscriptions.size();
    int partitions = 0;
    for (int i = 0; i < size; i++) {
      partitions += isRequested(subscriptions.get(i)) ? 1 : 0;
    }
    Requests requests = loop.requests;
    requests.beginFetch(out, version, nextCorrelationId(), sessionId, sessionEpoch, partitions);
    first = (first + 1) % size;
    for (int i = 0; i < size; i++) {
      Subscription subscription = subscriptions.get((first + i) % size);
      if (isRequested(subscription)) {
        requests.fetchPartition(
            out, version, subscription.partition, subscription.leaderEpoch, subscription.position);
        subscription.requestedPosition = subscription.position;
      }
    }
    requests.endFetch(out, version, partitions);
  }

  private boolean isRequested(Subscription subscription) {
    return sessionEpoch == 0 || subscription.position != subscription.requestedPosition;
  }

  @Override
  void onResponse(ByteBuffer in) {
    boolean wasOutdated = hasChanged;
    int throttleMs = validation.isInFlight() ? onValidated(in) : onFetched(in);
    onThrottle(throttleMs);
    if (hasFailed && !wasOutdated) {
      loop.pause(this, loop.backoffs.retryNanos(0));
      isBackingOff = throttleMs == 0;
    }
  }

  /// Returns the throttle time.
  private int onValidated(ByteBuffer in) {
    hasChanged = true;
    return validation.onResponse(in, this::onError);
  }

  /// Returns the throttle time.
  private int onFetched(ByteBuffer in) {
    Responses response = loop.responses;
    int start = in.position();
    response.readFetch(in, version, this);
    loop.consumers.onFetched(requestedNanos);
    if (response.error() == Errors.NONE) {
      if (response.throttleMs() == 0) {
        respondedNanos = loop.receivedNanos;
      }
      sessionId = response.sessionId();
      sessionEpoch = sessionId == 0 ? 0 : Math.max(1, sessionEpoch + 1);
    } else {
      sessionId = response.error() == Errors.FETCH_SESSION_ID_NOT_FOUND ? 0 : sessionId;
      onError(response.error());
    }
    if (hasFailed) {
      loop.leaders.onHints(Responses.other(in.position(start), version, new FetchResponseData()));
    }
    return response.throttleMs();
  }

  @Override
  public void onPartition(int partition, Errors error, long highWatermark, ByteBuffer records) {
    int index = indexOf(partition);
    if (index < 0) {
      return; // It has moved to another leader.
    }
    Subscription subscription = subscriptions.get(index);
    subscription.isServed = error == Errors.NONE;
    if (subscription.isServed) {
      loop.tally.fetchedBytes += records.remaining();
      subscription.position = loop.batches.read(records, subscription.position, subscription);
      subscription.isAtEnd = subscription.position >= highWatermark;
      if (subscription.isAtEnd && loop.consumers.isReplaying()) {
        subscription.position = 0;
      }
    } else {
      subscription.isAtEnd = error == Errors.OFFSET_OUT_OF_RANGE;
      onError(error);
    }
  }

  /// Even OFFSET_OUT_OF_RANGE can pass: a former leader responds as a follower that is behind.
  private void onError(Errors error) {
    if (error.exception() instanceof AuthorizationException refusal) {
      throw Failures.of("reading from " + broker, refusal);
    }
    hasChanged = true;
    hasFailed = true;
    onProblem(error);
  }

  @Override
  void onClosed() {
    validation.cancel();
    isBackingOff = false;
    hasChanged = true;
    subscriptions.forEach(subscription -> subscription.isAtEnd = false);
  }

  @Override
  boolean hasMoved() {
    return subscriptions.isEmpty();
  }
}
