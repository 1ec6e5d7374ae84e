package io.millrace.runtime.real;

import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects to the addresses of a host name in turn. Starts with the address that last accepted a
/// connection, so an unresponsive one costs its timeout only once. Thread-safe.
final class AddressFailover {

  private final Map<String, InetAddress> lastConnected = new ConcurrentHashMap<>();

  /// One connection attempt.
  @FunctionalInterface
  interface Attempt {
    void connect(
        InetAddress address, Runnable onConnected, Consumer<@Nullable Throwable> onFailure);
  }

  /// @param endpoint `host:port`
  /// @param onFailure called if all addresses fail, with the first failure. A timeout takes
  ///   precedence, because callers take a refusal as proof that the process is gone
  void connect(
      String endpoint,
      List<InetAddress> addresses,
      Attempt attempt,
      Consumer<@Nullable Throwable> onFailure) {
    List<InetAddress> ordered = new ArrayList<>(addresses);
    Collections.rotate(ordered, -Math.max(0, ordered.indexOf(lastConnected.get(endpoint))));
    tryNext(endpoint, ordered.iterator(), attempt, onFailure);
  }

  private void tryNext(
      String endpoint,
      Iterator<InetAddress> addresses,
      Attempt attempt,
      Consumer<@Nullable Throwable> onFailure) {
    InetAddress address = addresses.next();
    attempt.connect(
        address,
        () -> lastConnected.put(endpoint, address),
        failure -> {
          if (addresses.hasNext()) {
            tryNext(
                endpoint,
                addresses,
                attempt,
                later ->
                    onFailure.accept(later instanceof SocketTimeoutException ? later : failure));
          } else {
            onFailure.accept(failure);
          }
        });
  }
}
