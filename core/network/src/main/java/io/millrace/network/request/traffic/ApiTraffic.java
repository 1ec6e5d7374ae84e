package io.millrace.network.request.traffic;

import java.util.Arrays;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One API's figures. One thread.
public final class ApiTraffic {

  private static final int MAX_ERROR =
      Arrays.stream(Errors.values()).mapToInt(Errors::code).max().orElse(0);

  private long requests;
  private long requestBytes;
  private long failures;
  private long answers;
  private long nanos;
  private final long[] versions;

  /// By code and one, since UNKNOWN_SERVER_ERROR is −1. Null before the first.
  private long @Nullable [] errors;

  private final TimeCounts times = new TimeCounts();

  private final TimeCounts local = new TimeCounts();

  // These omit the zeros.
  private final TimeCounts queued = new TimeCounts();
  private final TimeCounts remote = new TimeCounts();
  private final TimeCounts throttled = new TimeCounts();

  ApiTraffic(ApiKeys api) {
    versions = new long[api.latestVersion() + 2];
  }

  void onRequest(short version, int bytes) {
    requests++;
    requestBytes += bytes;
    versions[place(version)]++;
  }

  /// The last place is for versions that only their clients know (KIP-511).
  private int place(short version) {
    return version >= 0 && version < versions.length ? version : versions.length - 1;
  }

  void onFailure() {
    failures++;
  }

  void onError(Errors error) {
    if (errors == null) {
      errors = new long[MAX_ERROR + 2];
    }
    errors[error.code() + 1]++;
  }

  void onAnswer(long totalNanos, long queueNanos, long localNanos) {
    answers++;
    nanos += totalNanos;
    times.add(totalNanos / 1_000, 1);
    long restNanos = Math.max(0, totalNanos - queueNanos);
    if (queueNanos > 0) {
      queued.add(queueNanos / 1_000, 1);
    }
    if (localNanos > 0 && localNanos < restNanos) {
      remote.add((restNanos - localNanos) / 1_000, 1);
      restNanos = localNanos;
    }
    local.add(restNanos / 1_000, 1);
  }

  void onThrottle(int throttleMs) {
    throttled.add(throttleMs * 1_000L, 1);
  }

  void add(ApiTraffic other) {
    requests += other.requests;
    requestBytes += other.requestBytes;
    failures += other.failures;
    answers += other.answers;
    nanos += other.nanos;
    for (int i = 0; i < versions.length; i++) {
      versions[i] += other.versions[i];
    }
    if (other.errors != null) {
      if (errors == null) {
        errors = new long[MAX_ERROR + 2];
      }
      for (int i = 0; i < errors.length; i++) {
        errors[i] += other.errors[i];
      }
    }
    times.add(other.times);
    local.add(other.local);
    queued.add(other.queued);
    remote.add(other.remote);
    throttled.add(other.throttled);
  }

  /// Requests read.
  public long requests() {
    return requests;
  }

  public long requestBytes() {
    return requestBytes;
  }

  /// Requests that failed as a whole, by a handler's exception.
  public long failures() {
    return failures;
  }

  /// Answers encoded.
  public long answers() {
    return answers;
  }

  /// From the read of the request to its answer's encoding, summed over all answers; a parked
  /// fetch's wait is part of it, as in Kafka's TotalTimeMs.
  public long nanos() {
    return nanos;
  }

  /// One more than the highest version that is counted by itself.
  public int versions() {
    return versions.length;
  }

  /// Requests of this version.
  public long requests(int version) {
    return versions[version];
  }

  /// How often answers named this error.
  public long errors(Errors error) {
    return errors == null ? 0 : errors[error.code() + 1];
  }

  /// Whole times, in µs.
  public TimeCounts times() {
    return times;
  }

  /// The part in which the node was at work: all of it, where the answer waited for nothing.
  public TimeCounts localTimes() {
    return local;
  }

  /// The part in which the answer waited for records, for replicas, or for the controller.
  public TimeCounts remoteTimes() {
    return withZeros(remote);
  }

  /// The part in which the request waited for its turn, on its connection's loop or a service loop.
  public TimeCounts queueTimes() {
    return withZeros(queued);
  }

  /// The pauses that responses demanded. They are not part of [#times].
  public TimeCounts throttleTimes() {
    return withZeros(throttled);
  }

  private TimeCounts withZeros(TimeCounts positive) {
    return positive.withZeros(Math.max(0, answers - positive.count()));
  }
}
