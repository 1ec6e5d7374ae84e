package io.millrace.peer;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.World;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens every connection to other nodes. All of them lead to the same listener, which each node
/// has under an address of its own. Any thread.
public final class Peers {

  /// A machine that lost its power does not answer, and the kernel repeats its attempts after
  /// longer and longer pauses.
  private static final int CONNECT_TIMEOUT_MS = 2_000;

  private final World world;
  private final String listener;
  private final @Nullable Supplier<TlsSettings> tls;
  private final @Nullable PeerCredentials credentials;
  private final PeerTraffic traffic = new PeerTraffic();

  /// By address. See [PeerConnection#isStale].
  private final Map<String, AtomicLong> lastTimeoutNanos = new ConcurrentHashMap<>();

  public Peers(World world, String listener) {
    this(world, listener, null, null);
  }

  /// @param listener name of the listener, as other nodes register it
  /// @param tls asked for each connection; null where the listener has none
  /// @param credentials null where nodes need not sign in
  public Peers(
      World world,
      String listener,
      @Nullable Supplier<TlsSettings> tls,
      @Nullable PeerCredentials credentials) {
    this.world = world;
    this.listener = listener;
    this.tls = tls;
    this.credentials = credentials;
  }

  World world() {
    return world;
  }

  /// The name of the listener that connections lead to.
  public String listener() {
    return listener;
  }

  /// Whether the connections authenticate as this SCRAM user.
  public boolean usesScramUser(String name) {
    return credentials instanceof PasswordCredentials password && password.isOfScramUser(name);
  }

  /// What all connections have carried.
  public PeerTraffic traffic() {
    return traffic;
  }

  /// Whether a new connection is of use only after an exchange of keys or passwords.
  public boolean takeTimeToConnect() {
    return tls != null || credentials != null;
  }

  /// A connection to one node, which connects when it is first used.
  ///
  /// @param loop one of the world's connection loops
  /// @param clientId told to the other node with every request
  /// @param greetingTimeoutMs for the answer to the first request, where nothing is known of the
  ///   link yet
  /// @param maxInFlight how many requests may be under way at a time
  public PeerConnection connection(
      String host,
      int port,
      EventLoop loop,
      String clientId,
      int greetingTimeoutMs,
      int maxInFlight,
      PeerObserver observer) {
    return new PeerConnection(
        world,
        tls,
        credentials,
        loop,
        host,
        port,
        clientId,
        CONNECT_TIMEOUT_MS,
        greetingTimeoutMs,
        maxInFlight,
        observer,
        traffic,
        lastTimeoutNanos.computeIfAbsent(host + ":" + port, _ -> new AtomicLong(Long.MIN_VALUE)));
  }
}
