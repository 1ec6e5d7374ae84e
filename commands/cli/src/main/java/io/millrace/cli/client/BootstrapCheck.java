package io.millrace.cli.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.PortProbe;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.jspecify.annotations.Nullable;

/// Ends a command early if no bootstrap server can serve it: a quick check before it starts, and a
/// thorough one when it first stalls or its TLS handshake fails. Thread-safe.
final class BootstrapCheck {
  private final String bootstrap;
  private final Map<String, Object> config;
  private final AtomicBoolean stalled = new AtomicBoolean();
  private volatile @Nullable CommandFailure found;
  private volatile boolean refusesCertificate;

  BootstrapCheck(String bootstrap, Map<String, Object> config) {
    this.bootstrap = bootstrap;
    this.config = new HashMap<>(config);
  }

  /// @throws CommandFailure if each server refuses the connection or speaks another protocol
  void requireListener(boolean thorough) {
    try {
      if (mismatch(thorough) instanceof CommandFailure failure) {
        throw failure;
      }
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "cannot connect to " + bootstrap + ": " + (e.getMessage() == null ? e : e.getMessage()),
          "start a node (./millrace dev), or name the cluster by -b HOST:PORT",
          e);
    }
  }

  /// Does not block.
  ///
  /// @throws CommandFailure once the thorough check has found a mismatch
  void onStall() {
    if (stalled.compareAndSet(false, true)) {
      Thread.ofPlatform().name("bootstrap-check").daemon().start(this::checkAfterStall);
    }
    if (found instanceof CommandFailure failure) {
      throw failure;
    }
  }

  /// The mismatch behind a failure, with the same exit status; otherwise the failure itself.
  CommandFailure explain(CommandFailure failure) {
    if (failure.getCause() instanceof SslAuthenticationException) {
      checkThoroughly(1);
    }
    if (found instanceof CommandFailure cause) {
      return new CommandFailure(failure.exitCode(), cause.message(), cause.remedy());
    }
    return refusesCertificate && failure.exitCode() == ExitCode.UNREACHABLE
        ? new CommandFailure(
            failure.exitCode(),
            failure.message()
                + "; it closes the connection after the TLS handshake, and so seems to refuse this client's certificate",
            "use a certificate of this cluster: another cluster's nodes and administrator are refused. The broker's log has the reason")
        : failure;
  }

  /// A closed connection is too little evidence to end the command, but explains its timeout.
  private void checkAfterStall() {
    checkThoroughly(3);
    refusesCertificate =
        found == null
            && PortProbe.usesTls(config)
            && Stream.of(bootstrap.split(",")).allMatch(it -> probe(it).closesAfterHandshake());
  }

  private PortProbe probe(String server) {
    // Kafka's clients accept a listener's name before the host.
    String address = server.replaceFirst(".*://", "");
    return new PortProbe(
        HostPort.parse(address, "--bootstrap-server " + server, "127.0.0.1:9092"), config);
  }

  private void checkThoroughly(int attempts) {
    try {
      // A busy server may miss the probe's short timeout.
      for (int attempt = 0; attempt < attempts && found == null; attempt++) {
        found = mismatch(true);
      }
    } catch (IOException | CommandFailure _) {
      // The command may know other brokers by now.
    }
  }

  /// @return null if a server may work
  /// @throws IOException if none accepts a connection
  private @Nullable CommandFailure mismatch(boolean thorough) throws IOException {
    CommandFailure mismatch = null;
    var refusal = new IOException("no server is given");
    for (String server : bootstrap.split(",")) {
      try {
        mismatch = probe(server).mismatch(thorough);
        if (mismatch == null) {
          return null;
        }
      } catch (IOException e) {
        refusal = e;
      }
    }
    if (mismatch == null) {
      throw refusal;
    }
    return mismatch;
  }
}
