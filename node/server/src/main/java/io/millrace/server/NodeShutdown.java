package io.millrace.server;

import io.millrace.directories.LogDirectories;
import io.millrace.metadata.QuorumNode;
import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The orderly stop of a node that has opened:
///
/// ```
///  serving → leadership handed over → brokers' listeners closed → coordinator, quorum closed
///     → controllers' listeners, logs closed → stopped
/// ```
///
/// @param broker null on a dedicated controller
/// @param services closed in this order, after the brokers' listeners and before the quorum
record NodeShutdown(
    EventLoop dutyLoop,
    BoundListeners listeners,
    RequestPath path,
    NodeApis apis,
    @Nullable BrokerAssembly broker,
    List<Runnable> services,
    QuorumNode quorum,
    ClientQuotas quotas,
    LogDirectories logs) {

  /// Runs once, on the duty loop.
  ///
  /// @param onStopped gets what could not be closed cleanly, or null
  void begin(Consumer<@Nullable IOException> onStopped) {
    if (broker == null) {
      closeAll(onStopped);
    } else {
      broker.beginStop();
      Runnable drainAndClose = () -> apis.drainChanges(dutyLoop, () -> closeAll(onStopped));
      quorum.lifecycle().beginControlledShutdown(() -> dutyLoop.execute(drainAndClose));
    }
  }

  private void closeAll(Consumer<@Nullable IOException> onStopped) {
    long brokerEpoch = quorum.brokerEpoch();
    close(ListenerRole.BROKER);
    services.forEach(Runnable::run);
    // A leader of the quorum that resigns hears of its successor by the controllers' listeners.
    quorum.stop(() ->
        dutyLoop.execute(() -> {
          close(ListenerRole.CONTROLLER);
          quotas.close();
          logs.close(brokerEpoch, dutyLoop, onStopped);
        }));
  }

  private void close(ListenerRole role) {
    listeners.close(role);
    path.close(role);
  }
}
