package io.millrace.runtime.real;

import io.millrace.runtime.Clock;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Network;
import io.millrace.runtime.Stage;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.TlsSettings.ClientCertificate;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// The machine itself, with all connections encrypted.
final class TlsStage implements Stage {

  private static final String PASSWORD = "secret";

  private static final TlsSettings SETTINGS = settings();
  private static final TlsSettings JDK_SETTINGS =
      new TlsSettings(
          "test",
          SETTINGS.engines(),
          new TlsSettings.EnginesOnly("under test"),
          ClientCertificate.REQUIRED);

  private final RealStage real = new RealStage(true);
  private final World world;

  TlsStage(boolean boringSsl) {
    world = new EncryptedWorld(real.world(), () -> boringSsl ? SETTINGS : JDK_SETTINGS);
  }

  /// Trusts the stage's certificate, and presents it.
  static SSLContext context() {
    return ((MutualTls) SETTINGS.engines()).context();
  }

  /// With a certificate for `localhost` and 127.0.0.1 that signs itself.
  private static TlsSettings settings() {
    try {
      Path file = Files.createTempDirectory("tls").resolve("store.p12");
      Process keytool =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                  "-genkeypair",
                  "-keyalg",
                  "EC",
                  "-alias",
                  "node",
                  "-dname",
                  "CN=node,O=test",
                  "-ext",
                  "san=dns:localhost,ip:127.0.0.1",
                  "-validity",
                  "2",
                  "-storetype",
                  "PKCS12",
                  "-storepass",
                  PASSWORD,
                  "-keystore",
                  file.toString())
              .inheritIO()
              .start();
      if (keytool.waitFor() != 0) {
        throw new AssertionError("keytool failed");
      }
      KeyStore store = KeyStore.getInstance("PKCS12");
      try (InputStream in = Files.newInputStream(file)) {
        store.load(in, PASSWORD.toCharArray());
      }
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, PASSWORD.toCharArray());
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return new TlsSettings(
          "test",
          new MutualTls(context),
          new TlsSettings.BoringSslAllowed(keys, trust, true),
          ClientCertificate.REQUIRED);
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public World world() {
    return world;
  }

  @Override
  public Path directory() {
    return real.directory();
  }

  @Override
  public <T> T await(CompletableFuture<T> future) {
    return real.await(future);
  }

  @Override
  public List<Throwable> faults() {
    return real.faults();
  }

  @Override
  public void close() {
    real.close();
  }

  private record EncryptedWorld(World real, Supplier<TlsSettings> tls) implements World {

    @Override
    public Network network() {
      Network plain = real.network();
      return new Network() {
        @Override
        public Acceptor listen(
            String host, int port, int backlog, Supplier<ConnectionHandler> handlers)
            throws IOException {
          return plain.listen(host, port, backlog, tls, handlers);
        }

        @Override
        public void connect(
            EventLoop loop, String host, int port, int timeoutMs, ConnectionHandler handler) {
          plain.connect(loop, host, port, timeoutMs, tls, handler);
        }
      };
    }

    @Override
    public Clock clock() {
      return real.clock();
    }

    @Override
    public Entropy entropy() {
      return real.entropy();
    }

    @Override
    public Budgets budgets() {
      return real.budgets();
    }

    @Override
    public Disk disk() {
      return real.disk();
    }

    @Override
    public List<EventLoop> loops() {
      return real.loops();
    }

    @Override
    public EventLoop dedicatedLoop(String name) {
      return real.dedicatedLoop(name);
    }

    @Override
    public Workers workers() {
      return real.workers();
    }
  }

  private record MutualTls(SSLContext context) implements TlsSettings.Engines {
    @Override
    public SSLEngine server() {
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setNeedClientAuth(true);
      return engine;
    }

    @Override
    public SSLEngine client(String host, int port) {
      SSLEngine engine = context.createSSLEngine(host, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      engine.setSSLParameters(parameters);
      return engine;
    }
  }
}
