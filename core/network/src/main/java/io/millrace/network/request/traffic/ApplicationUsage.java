package io.millrace.network.request.traffic;

import io.millrace.runtime.Application;
import io.millrace.runtime.ClientCounts;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// The counters of one application on one loop. Confined to that loop.
public final class ApplicationUsage {

  static final int MAX_SAMPLES = 4;
  private static final int MAX_SOFTWARE_LENGTH = 100;
  private static final int MAX_CLIENT_ID_LENGTH = 256;
  private static final long WINDOW_NANOS = 10_000_000_000L;

  /// An immutable copy of the counters.
  ///
  /// @param connections open now
  /// @param addresses the latest few
  /// @param software the latest few, each as name and version
  /// @param perMinute over the last 10 to 20 seconds
  /// @param latestClientId verbatim, as a quota needs it; empty if it is too long
  /// @param node whether these are connections between nodes
  public record Snapshot(
      Application application,
      int connections,
      List<InetAddress> addresses,
      List<String> software,
      ClientCounts total,
      ClientCounts perMinute,
      String latestClientId,
      boolean node) {}

  private final Application application;
  private final SequencedSet<InetAddress> addresses = new LinkedHashSet<>(2);
  private final SequencedSet<String> software = new LinkedHashSet<>(2);
  private int connections;
  private long requests;
  private long bytesIn;
  private long bytesOut;
  private long heldBytes;
  private long loopNanos;
  private long errors;
  private long commits;
  private long producers;
  private String latestClientId = "";
  private boolean node;

  // Requests and snapshots advance the windows, so rates need no timer.
  private long windowEndNanos = Long.MIN_VALUE;
  private ClientCounts beforeWindow = ClientCounts.ZERO;
  private ClientCounts beforePreviousWindow = ClientCounts.ZERO;

  ApplicationUsage(Application application) {
    this.application = application;
  }

  Application application() {
    return application;
  }

  void onConnect(InetAddress address) {
    connections++;
    sample(addresses, address);
  }

  /// @return whether it was the last connection
  boolean onDisconnect() {
    return --connections == 0;
  }

  boolean hasRequests() {
    return requests > 0;
  }

  public void onSoftware(ClientInformation client) {
    if (!client.equals(ClientInformation.EMPTY)) {
      String text = client.softwareName() + " " + client.softwareVersion();
      sample(software, text.substring(0, Math.min(text.length(), MAX_SOFTWARE_LENGTH)));
    }
  }

  private static <T> void sample(SequencedSet<T> latest, T value) {
    latest.addLast(value);
    if (latest.size() > MAX_SAMPLES) {
      latest.removeFirst();
    }
  }

  public void onIdentity(@Nullable String clientId, boolean isNode) {
    latestClientId = clientId == null || clientId.length() > MAX_CLIENT_ID_LENGTH ? "" : clientId;
    node |= isNode;
  }

  public void onMessage(ApiKeys api) {
    if (api == ApiKeys.OFFSET_COMMIT || api == ApiKeys.TXN_OFFSET_COMMIT) {
      commits++;
    } else if (api == ApiKeys.INIT_PRODUCER_ID) {
      producers++;
    }
  }

  public void onRequest(int bytes, long nowNanos) {
    if (nowNanos >= windowEndNanos) {
      advanceWindow(nowNanos);
    }
    requests++;
    bytesIn += bytes;
  }

  public void onResponse(long bytes, long errorCodes) {
    bytesOut += bytes;
    errors += errorCodes;
  }

  /// The memory of its unfinished requests and unread responses.
  public long heldBytes() {
    return heldBytes;
  }

  public void addHeldBytes(long bytes) {
    heldBytes += bytes;
  }

  public void onLoopTime(long nanos) {
    loopNanos += nanos;
  }

  private void advanceWindow(long nowNanos) {
    ClientCounts total = total();
    beforePreviousWindow = nowNanos < windowEndNanos + WINDOW_NANOS ? beforeWindow : total;
    beforeWindow = total;
    windowEndNanos = nowNanos - Math.floorMod(nowNanos, WINDOW_NANOS) + WINDOW_NANOS;
  }

  private ClientCounts total() {
    return new ClientCounts(requests, bytesIn, bytesOut, loopNanos, errors, commits, producers);
  }

  public Snapshot snapshot(long nowNanos) {
    if (nowNanos >= windowEndNanos) {
      advanceWindow(nowNanos);
    }
    ClientCounts total = total();
    return new Snapshot(
        application,
        connections,
        List.copyOf(addresses),
        List.copyOf(software),
        total,
        total.perMinuteSince(beforePreviousWindow, nowNanos - windowEndNanos + 2 * WINDOW_NANOS),
        latestClientId,
        node);
  }
}
