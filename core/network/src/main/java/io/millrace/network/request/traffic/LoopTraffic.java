package io.millrace.network.request.traffic;

import java.util.Arrays;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What one loop has answered, by API. Belongs to its loop: plain additions on the hot path, and
/// one look at the clock for all answers of a step. Who wants the figures asks the loop for a
/// [#copy].
///
/// Fetches of followers are counted as [#FOLLOWER_FETCH], beside the ids of Kafka's APIs.
public final class LoopTraffic {

  /// Bucket `i` counts what took less than `2^i` µs; the last one takes the rest.
  public static final int BUCKETS = TimeCounts.DOUBLINGS;

  private static final int MAX_API_ID =
      Arrays.stream(ApiKeys.values()).mapToInt(api -> api.id).max().orElse(0);

  /// Stands for a Fetch of another node.
  public static final short FOLLOWER_FETCH = (short) (MAX_API_ID + 1);

  private final @Nullable ApiTraffic[] byApi = new ApiTraffic[MAX_API_ID + 2];
  private final DeliveryTimes deliveries = new DeliveryTimes();
  private final TimeCounts produceTimes = new TimeCounts();

  // The answers of the running step.
  private long[] begunNanos = new long[64];
  private long[] localNanos = new long[64];
  private long[] queueNanos = new long[64];
  private long[] recordCounts = new long[64];
  private short[] apis = new short[64];
  private int pending;

  private long errors;

  public void onRequest(short api, short version, int bytes) {
    of(api).onRequest(version, bytes);
  }

  /// A request failed as a whole.
  public void onFailure(short api) {
    of(api).onFailure();
  }

  /// An answer says that something went wrong.
  public void onError(short api, Errors error) {
    of(api).onError(error);
    errors++;
  }

  /// The number of [#onError] calls.
  public long errors() {
    return errors;
  }

  /// @param begun when the request was read
  /// @param queued its time in queues
  /// @param local its processing time before it began to wait; 0 if it did not wait
  /// @param records that it has produced
  public void onAnswer(short api, long begun, long queued, long local, long records) {
    if (pending == apis.length) {
      begunNanos = Arrays.copyOf(begunNanos, 2 * pending);
      localNanos = Arrays.copyOf(localNanos, 2 * pending);
      queueNanos = Arrays.copyOf(queueNanos, 2 * pending);
      recordCounts = Arrays.copyOf(recordCounts, 2 * pending);
      apis = Arrays.copyOf(apis, 2 * pending);
    }
    begunNanos[pending] = begun;
    localNanos[pending] = local;
    queueNanos[pending] = queued;
    recordCounts[pending] = records;
    apis[pending++] = api;
  }

  public void onThrottle(short api, int throttleMs) {
    of(api).onThrottle(throttleMs);
  }

  public boolean hasAnswers() {
    return pending > 0;
  }

  /// The step that gave these answers ends at `nowNanos`.
  public void endStep(long nowNanos) {
    for (int i = 0; i < pending; i++) {
      long totalNanos = Math.max(0, nowNanos - begunNanos[i]);
      of(apis[i]).onAnswer(totalNanos, queueNanos[i], localNanos[i]);
      if (recordCounts[i] > 0) {
        produceTimes.add(totalNanos / 1_000, recordCounts[i]);
      }
    }
    pending = 0;
  }

  /// The total times of Produce requests in µs, weighted by their records.
  public TimeCounts produceTimes() {
    return produceTimes;
  }

  /// How old records are when consumers get them.
  public DeliveryTimes deliveries() {
    return deliveries;
  }

  private ApiTraffic of(short api) {
    ApiTraffic figures = byApi[api];
    if (figures == null) {
      figures = new ApiTraffic(api == FOLLOWER_FETCH ? ApiKeys.FETCH : ApiKeys.forId((int) api));
      byApi[api] = figures;
    }
    return figures;
  }

  /// The API's figures, null before its first request; of Fetch without those of followers. Of a
  /// copy, on any thread.
  public @Nullable ApiTraffic of(ApiKeys api) {
    return byApi[api.id];
  }

  /// All fetches, null before the first. Of a copy, on any thread.
  public @Nullable ApiTraffic fetches() {
    ApiTraffic consumers = byApi[ApiKeys.FETCH.id];
    ApiTraffic followers = byApi[FOLLOWER_FETCH];
    if (consumers == null || followers == null) {
      return consumers == null ? followers : consumers;
    }
    ApiTraffic all = new ApiTraffic(ApiKeys.FETCH);
    all.add(consumers);
    all.add(followers);
    return all;
  }

  /// Fetches of followers, null before the first. Of a copy, on any thread.
  public @Nullable ApiTraffic followers() {
    return byApi[FOLLOWER_FETCH];
  }

  /// The figures as they are now. On the loop.
  public LoopTraffic copy() {
    LoopTraffic copy = new LoopTraffic();
    copy.add(this);
    return copy;
  }

  /// Adds another loop's copy to this one.
  public void add(LoopTraffic other) {
    for (short api = 0; api < byApi.length; api++) {
      ApiTraffic figures = other.byApi[api];
      if (figures != null) {
        of(api).add(figures);
      }
    }
    deliveries.add(other.deliveries);
    produceTimes.add(other.produceTimes);
  }
}
