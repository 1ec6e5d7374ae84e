package io.millrace.replication.region;

import io.millrace.metadata.config.Rack;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.state.Reachability;
import io.millrace.runtime.EventLoop;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects brokers in other regions that no longer reach this one. The controller does not fence
/// them while they still reach it. Inactive unless this broker has a region and another region
/// exists.
///
/// Links change on one loop. Queries may come from any thread, also under a partition's guard.
public final class RegionLinks {

  private static final Logger LOG = LoggerFactory.getLogger(RegionLinks.class);

  private final FetcherHost host;
  private final EventLoop loop;
  private final Runnable onUnreachable;

  private final RegionRoutes routes;
  private final Map<Integer, RegionLink> links = new ConcurrentSkipListMap<>();

  private final AtomicInteger unpolledLoops = new AtomicInteger();
  private volatile ClusterImage cluster = ClusterImage.EMPTY;
  private volatile Map<Integer, String> regions = Map.of();
  private volatile List<Integer> unreachable = List.of();
  private volatile boolean active;
  private volatile boolean closed;

  /// @param onUnreachable runs on `loop` at each tick while an unfenced broker is unreachable
  public RegionLinks(FetcherHost host, EventLoop loop, Runnable onUnreachable) {
    this.host = host;
    this.loop = loop;
    this.onUnreachable = onUnreachable;

    this.routes = new RegionRoutes(host, broker -> regions.get(broker));
  }

  /// On the metadata loop.
  public void onBrokers(ClusterImage brokers) {
    Map<Integer, String> found = new TreeMap<>();
    for (BrokerRegistration broker : brokers.brokers().values()) {
      if (Rack.regionOfBroker(broker) instanceof String region) {
        found.put(broker.id(), region);
      }
    }
    cluster = brokers;
    regions = found;
    if (!active && found.keySet().stream().anyMatch(this::isRemote)) {
      active = true;
      loop.execute(this::tick);
    }
  }

  public RegionRoutes routes() {
    return routes;
  }

  public boolean isActive() {
    return active;
  }

  /// Null for a broker without a region.
  public @Nullable String regionOf(int broker) {
    return regions.get(broker);
  }

  /// Null for a broker without a rack.
  public @Nullable String rackOf(int broker) {
    BrokerRegistration registration = cluster.broker(broker);
    return registration == null ? null : registration.rack().orElse(null);
  }

  public Reachability reachability(int broker) {
    RegionLink link = active ? links.get(broker) : null;
    return link == null ? Reachability.REACHABLE : link.reachability();
  }

  /// The unfenced brokers that were unreachable at the last tick.
  public List<Integer> unreachable() {
    return unreachable;
  }

  /// An authorized fetch or heartbeat has arrived from a broker.
  public void onFetch(int broker, boolean heartbeat) {
    RegionLink link = links.get(broker);
    if (link != null) {
      link.onFetch(heartbeat);
    }
  }

  /// Closes the connections at the next tick.
  public void close() {
    closed = true;
  }

  public boolean isRemote(int broker) {
    String own = regionOf(host.brokerId());
    String other = regionOf(broker);
    return own != null && other != null && !own.equals(other);
  }

  private void tick() {
    ClusterImage brokers = cluster;
    links.forEach((id, link) -> {
      BrokerRegistration peer = brokers.broker(id);
      if (closed || peer == null || peer.epoch() != link.peerEpoch()) {
        links.remove(id);
        link.close();
      }
    });
    if (closed) {
      return;
    }
    BrokerRegistration self = brokers.broker(host.brokerId());

    boolean polled = unpolledLoops.get() == 0;
    Map<Integer, RegionLink> unfenced = new TreeMap<>();
    for (int id : regions.keySet()) {
      BrokerRegistration peer = brokers.broker(id);
      if (self != null && peer != null && isRemote(id)) {
        RegionLink link = links.computeIfAbsent(id, _ -> new RegionLink(host, loop, peer));
        link.onTick(polled && !self.fenced() && !peer.fenced());
        if (!peer.fenced()) {
          unfenced.put(id, link);
        }
      }
    }

    if (polled && unfenced.values().stream().anyMatch(RegionLink::isLate)) {
      awaitPolls();
    }
    routes.update(unfenced);
    reportUnreachable(unfenced.keySet());
    loop.schedule(RegionLink.TICK_MS * 1_000_000L, this::tick);
  }

  /// A heartbeat may be waiting at a busy connection loop. Silence counts again once each loop has
  /// read its sockets.
  private void awaitPolls() {
    List<EventLoop> loops = host.world().loops();
    unpolledLoops.set(loops.size());
    loops.forEach(it -> it.execute(() -> it.executeAfterPoll(unpolledLoops::decrementAndGet)));
  }

  private void reportUnreachable(Collection<Integer> peers) {
    List<Integer> silent =
        peers.stream().filter(id -> reachability(id) == Reachability.UNREACHABLE).toList();
    if (!silent.equals(unreachable)) {
      LOG.info("Unreachable brokers in other regions: {} (before: {})", silent, unreachable);
      unreachable = silent;
    }
    if (!silent.isEmpty()) {
      onUnreachable.run();
    }
  }
}
