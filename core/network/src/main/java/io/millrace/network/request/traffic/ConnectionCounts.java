package io.millrace.network.request.traffic;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.network.ClientInformation;

/// The connections of one loop by listener, and how many are open by the software that clients say
/// they are. Belongs to its loop; who wants the figures adds up copies.
public final class ConnectionCounts {

  /// Kinds of software that are told apart. Clients choose the words, so there may be any number.
  static final int MOST_SOFTWARE = 100;

  private static final Software OTHER = new Software("other", "other");

  /// What a client said of itself.
  public record Software(String name, String version) implements Comparable<Software> {

    @Override
    public int compareTo(Software other) {
      int byName = name.compareTo(other.name);
      return byName != 0 ? byName : version.compareTo(other.version);
    }
  }

  /// Connections of one listener since the process started.
  public record OfListener(long opened, long closed, long failedAuthentications) {

    /// How many there are now.
    public long open() {
      return opened - closed;
    }

    OfListener plus(OfListener other) {
      return new OfListener(
          opened + other.opened,
          closed + other.closed,
          failedAuthentications + other.failedAuthentications);
    }
  }

  private static final OfListener OPENED = new OfListener(1, 0, 0);
  private static final OfListener CLOSED = new OfListener(0, 1, 0);
  private static final OfListener FAILED = new OfListener(0, 0, 1);

  private final Map<String, OfListener> listeners = new TreeMap<>();
  private final Map<Software, Long> software = new TreeMap<>();

  public void onOpened(String listener) {
    listeners.merge(listener, OPENED, OfListener::plus);
  }

  public void onClosed(String listener) {
    listeners.merge(listener, CLOSED, OfListener::plus);
  }

  public void onFailedAuthentication(String listener) {
    listeners.merge(listener, FAILED, OfListener::plus);
  }

  /// Counts an open connection.
  public void addOpen(ClientInformation of) {
    addOpen(new Software(of.softwareName(), of.softwareVersion()), 1);
  }

  private void addOpen(Software of, long connections) {
    boolean known = software.containsKey(of) || software.size() < MOST_SOFTWARE;
    software.merge(known ? of : OTHER, connections, Long::sum);
  }

  /// Adds another loop's figures to these.
  public void add(ConnectionCounts other) {
    other.listeners.forEach((name, counts) -> listeners.merge(name, counts, OfListener::plus));
    other.software.forEach(this::addOpen);
  }

  /// By the listener's name.
  public Map<String, OfListener> listeners() {
    return listeners;
  }

  /// Open connections.
  public Map<Software, Long> software() {
    return software;
  }
}
