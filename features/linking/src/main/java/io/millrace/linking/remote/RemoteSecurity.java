package io.millrace.linking.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.peer.PeerCredentials;
import io.millrace.peer.Peers;
import io.millrace.peer.SaslTokens;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import io.millrace.security.LoginCredentials;
import io.millrace.security.RenewableTls;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;

/// The TLS stores and the login of one remote. They are opened at the first use, so that a broker
/// starts while another region's identity provider is down. Thread-safe.
final class RemoteSecurity {
  private static final long RELOAD_MS = 10_000;

  private final World world;
  private volatile RemoteSettings settings;
  private volatile @Nullable PeerCredentials credentials;
  private final Executor blocking;
  private final PeriodicTask reloads = new PeriodicTask(RELOAD_MS, this::reload);
  private volatile @Nullable RenewableTls tls;
  private @Nullable CompletableFuture<Peers> peers;
  private CompletableFuture<Boolean> rotation = completedFuture(false);
  private volatile boolean opened;
  private volatile boolean closed;

  RemoteSecurity(World world, RemoteSettings settings) {
    this.world = world;
    this.settings = settings;
    this.credentials = settings.credentials();
    this.blocking =
        credentials instanceof LoginCredentials
            ? world.dedicatedLoop("link-login-" + settings.name())
            : world.workers();
  }

  /// Tries again after a failure.
  synchronized CompletableFuture<Peers> peers() {
    if (peers == null || peers.isCompletedExceptionally()) {
      peers = CompletableFuture.supplyAsync(this::open, blocking);
    }
    return peers;
  }

  /// New connections use the credentials in these settings, also those of existing [Peers]. Key
  /// stores follow at their next reload.
  ///
  /// @return whether anything has changed
  synchronized CompletableFuture<Boolean> rotate(RemoteSettings next) {
    rotation = rotation.handleAsync((_, _) -> replaceCredentials(next), blocking);
    return rotation;
  }

  private boolean replaceCredentials(RemoteSettings next) {
    if (closed || next.equals(settings)) {
      return false;
    }
    PeerCredentials former = credentials;
    PeerCredentials replacement = next.credentials();
    if (opened && replacement instanceof LoginCredentials login) {
      login.logIn(blocking);
    }
    credentials = replacement;
    settings = next;
    if (former instanceof LoginCredentials login) {
      login.close();
    }
    return true;
  }

  private final class CurrentCredentials implements PeerCredentials {
    @Override
    public String mechanism() {
      return Objects.requireNonNull(credentials).mechanism();
    }

    @Override
    public SaslTokens tokens(Entropy entropy, String host) {
      return Objects.requireNonNull(credentials).tokens(entropy, host);
    }

    @Override
    public @Nullable Executor tokenMaker() {
      return Objects.requireNonNull(credentials).tokenMaker();
    }

    @Override
    public String toString() {
      return String.valueOf(credentials);
    }
  }

  private Peers open() {
    String name = RemoteSettings.PREFIX + settings.name();
    try {
      tls = settings.usesTls() ? new RenewableTls(name, false, settings.values()) : null;
      if (credentials instanceof LoginCredentials login) {
        login.logIn(blocking);
      }
      if (tls != null) {
        reloads.start(world.internalLoop());
      }
      opened = true;
      return new Peers(world, name, tls, credentials == null ? null : new CurrentCredentials());
    } catch (KafkaException | IllegalArgumentException e) {
      throw new InvalidConfigurationException(
          "The broker cannot use " + name + ".*: " + RenewableTls.reason(e));
    }
  }

  private void reload() {
    if (closed) {
      reloads.stop();
    } else if (tls instanceof RenewableTls stores) {
      blocking.execute(() -> stores.renew(settings.values()));
    }
  }

  void close() {
    closed = true;
    if (credentials instanceof LoginCredentials login) {
      blocking.execute(login::close);
    }
  }
}
