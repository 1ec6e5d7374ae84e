package io.millrace.replication.fetcher;

/// Decides how often a pipelined fetcher sends a request, and how many bytes each may return.
///
/// A leader can send only in response to a request. On a long link the fetcher therefore spreads
/// [#REQUESTS_PER_ROUND_TRIP] requests over each round trip while records flow, so that a new batch
/// waits for a small part of one. Together they ask for twice what the link recently delivered in a
/// round trip: the window doubles until the link is full, and shrinks when the link slows down.
public final class FetchWindow {

  /// Paced requests and acknowledgements together.
  public static final int MAX_IN_FLIGHT = 32;

  public static final int MIN_REQUEST_BYTES = 128 << 10;
  public static final int MAX_REQUEST_BYTES = 4 << 20;

  private static final int REQUESTS_PER_ROUND_TRIP = 16;

  /// Leaves room for acknowledgements.
  private static final int MAX_PACED_IN_FLIGHT = 24;

  private static final long MIN_INTERVAL_NANOS = 1_000_000L;

  /// On shorter links, additional requests cost more than they save.
  private static final long MIN_PACED_ROUND_TRIP_NANOS = 4_000_000L;

  /// A link counts as short for this long after one short round trip. On overloaded brokers, round
  /// trips grow with the wait for a core, and paced requests would add to the load.
  private static final long SHORT_LINK_NANOS = 10_000_000_000L;

  /// Pacing stops after so many round trips without records.
  private static final int IDLE_ROUND_TRIPS = 8;

  /// A response that takes more round trips than this has waited in a queue.
  private static final int MAX_QUEUED_ROUND_TRIPS = 4;

  private long roundTripNanos = -1;
  private long receivedBytes;
  private long lastRequestNanos;
  private long lastRecordsNanos;
  private boolean hadRecords;
  private boolean congested;
  private boolean shortLink;
  private long lastShortNanos;

  private long roundStartNanos;
  private long roundStartBytes;
  private long bytesPerRoundTrip;

  /// The state of the link when a request was sent.
  public record Sent(long nanos, long receivedBytes) {}

  public Sent onRequest(long nowNanos) {
    lastRequestNanos = nowNanos;
    return new Sent(nowNanos, receivedBytes);
  }

  /// @param heldNanos how long the leader held the request
  public void onResponse(Sent sent, long heldNanos, int bytes, long nowNanos) {
    receivedBytes += bytes;
    long sample = Math.max(1, nowNanos - sent.nanos - heldNanos);
    boolean bulk = receivedBytes - sent.receivedBytes >= MIN_REQUEST_BYTES;
    if (roundTripNanos < 0 || sample < roundTripNanos) {
      roundTripNanos = sample;
    } else if (!bulk) {
      // Samples taken behind bulk data measure the queue, which would then grow the window.
      // One stall at most doubles the estimate.
      roundTripNanos += Math.min(roundTripNanos, (sample - roundTripNanos) / 16);
    }
    if (sample < MIN_PACED_ROUND_TRIP_NANOS) {
      shortLink = true;
      lastShortNanos = nowNanos;
    } else if (nowNanos - lastShortNanos > SHORT_LINK_NANOS) {
      shortLink = false;
    }
    congested = bulk && sample > MAX_QUEUED_ROUND_TRIPS * roundTripNanos;
    long elapsed = nowNanos - roundStartNanos;
    if (elapsed >= roundTripNanos) {
      long delivered =
          (long) ((double) (receivedBytes - roundStartBytes) * roundTripNanos / elapsed);
      bytesPerRoundTrip = Math.max(delivered, bytesPerRoundTrip - bytesPerRoundTrip / 8);
      roundStartNanos = nowNanos;
      roundStartBytes = receivedBytes;
    }
  }

  boolean isShortLink() {
    return shortLink;
  }

  long roundTripNanos() {
    return roundTripNanos;
  }

  public void onRecords(long nowNanos) {
    hadRecords = true;
    lastRecordsNanos = nowNanos;
  }

  /// Lower on a link that is too narrow for so many responses of the minimum size.
  public int maxInFlight() {
    return congested
        ? Math.clamp(2 * bytesPerRoundTrip / requestBytes(), 2, MAX_IN_FLIGHT)
        : MAX_IN_FLIGHT;
  }

  /// The time until the next paced request, 0 if it is due, or -1 if none is needed.
  public long delayNanos(int inFlight, long nowNanos) {
    if (!hadRecords
        || shortLink
        || roundTripNanos < MIN_PACED_ROUND_TRIP_NANOS
        || inFlight >= MAX_PACED_IN_FLIGHT
        || nowNanos - lastRecordsNanos > IDLE_ROUND_TRIPS * roundTripNanos) {
      return -1;
    }
    long interval = Math.max(MIN_INTERVAL_NANOS, roundTripNanos / REQUESTS_PER_ROUND_TRIP);
    return Math.max(0, lastRequestNanos + interval - nowNanos);
  }

  /// The response size limit for a request that is sent while others are in flight.
  public int requestBytes() {
    long requests = Math.clamp(roundTripNanos / MIN_INTERVAL_NANOS, 1, REQUESTS_PER_ROUND_TRIP);
    return Math.clamp(2 * bytesPerRoundTrip / requests, MIN_REQUEST_BYTES, MAX_REQUEST_BYTES);
  }
}
