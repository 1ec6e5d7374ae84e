package io.millrace.network.request.traffic;

import io.millrace.runtime.Application;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.apache.kafka.common.network.ClientInformation;

/// The counters of one application on one loop. Confined to that loop.
public final class ApplicationUsage {

  static final int MAX_SAMPLES = 4;
  private static final int MAX_SOFTWARE_LENGTH = 100;

  /// An immutable copy of the counters.
  ///
  /// @param connections open now; the other numbers are totals
  /// @param addresses the latest few
  /// @param software the latest few, each as name and version
  /// @param errors error codes in responses
  public record Snapshot(
      Application application,
      int connections,
      List<InetAddress> addresses,
      List<String> software,
      long requests,
      long bytesIn,
      long bytesOut,
      long loopNanos,
      long errors) {}

  private final Application application;
  private final SequencedSet<InetAddress> addresses = new LinkedHashSet<>(2);
  private final SequencedSet<String> software = new LinkedHashSet<>(2);
  private int connections;
  private long requests;
  private long bytesIn;
  private long bytesOut;
  private long loopNanos;
  private long errors;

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

  public void onRequest(int bytes) {
    requests++;
    bytesIn += bytes;
  }

  public void onResponse(long bytes, long errorCodes) {
    bytesOut += bytes;
    errors += errorCodes;
  }

  public void onLoopTime(long nanos) {
    loopNanos += nanos;
  }

  public Snapshot snapshot() {
    return new Snapshot(
        application,
        connections,
        List.copyOf(addresses),
        List.copyOf(software),
        requests,
        bytesIn,
        bytesOut,
        loopNanos,
        errors);
  }
}
