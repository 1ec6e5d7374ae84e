package io.millrace.replication.lease;

import io.millrace.metadata.evidence.ProcessWatch;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.fetcher.FetcherHost.Address;
import io.millrace.runtime.EventLoop;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Distinguishes a firewall that rejects connections from brokers that have stopped. A process that
/// ends closes its connections, while a firewall only reacts to packets. So this holds idle
/// connections to a few brokers. Confined to its loop.
final class FirewallCheck {
  private static final int WATCHED_PEERS = 2;

  private final FetcherHost host;
  private final EventLoop loop;
  private final Map<Address, ProcessWatch> watches = new LinkedHashMap<>();

  FirewallCheck(FetcherHost host, EventLoop loop) {
    this.host = host;
    this.loop = loop;
  }

  /// Watches the next ids, so that each broker gets equally many connections.
  ///
  /// @param peers in ascending order
  void onPeers(List<Integer> peers) {
    List<Address> wanted =
        peers.stream()
            .sorted(Comparator.comparing(id -> id < host.brokerId()))
            .map(host::addressOf)
            .filter(Objects::nonNull)
            .limit(WATCHED_PEERS)
            .toList();
    watches.forEach((address, watch) -> {
      if (!wanted.contains(address)) {
        watch.stop();
      }
    });
    watches.keySet().retainAll(wanted);
    wanted.forEach(address -> watches.computeIfAbsent(address, this::watch));
  }

  private ProcessWatch watch(Address address) {
    var watch = new ProcessWatch(host.world(), loop, address.host(), address.port(), _ -> {});
    watch.start();
    return watch;
  }

  /// Whether one of these brokers refuses new connections without having closed the idle one.
  boolean explains(List<Integer> refusing) {
    return refusing.stream()
        .anyMatch(
            id -> watches.get(host.addressOf(id)) instanceof ProcessWatch it && !it.wasClosed());
  }
}
