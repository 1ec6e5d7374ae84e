package io.millrace.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.TlsSettings;
import io.millrace.runtime.real.RealWorld;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower connects to its leader with mutual TLS, over real sockets.
@Timeout(120)
class FastTlsTest {
  private final RealWorld world = RealWorld.builder().loops(1).build();
  private final List<AnsweringPeer> accepted = new CopyOnWriteArrayList<>();
  private final EventLoop loop = world.loops().getFirst();
  private volatile Predicate<SSLSession> revoked = TlsSettings.NONE_REVOKED;
  private volatile TlsSettings follower;
  private final Peers peers = new Peers(world, "NODES", () -> follower, null);

  @AfterEach
  void close() {
    world.close();
  }

  @ParameterizedTest
  @CsvSource({
    "p256, , p256, , BoringSSL, 1",
    "rsa, , p256, , BoringSSL, 1",
    "p256, , rsa, , BoringSSL, 1",
    "p256, , p521, , JDK, 2",
    "p521, , p256, , JDK, 2",
    "p256, , p256, protocol, JDK, 2",
    "p256, protocol, p256, , JDK, 1",
    "p256, suite, p256, , JDK, 1",
    "p256, , p256, suite, JDK, 1",
    "p256, signature, p256, , JDK, 1",
    "p256, signature, rsa, , rejected, 2",
    "rsa, , p256, signature, rejected, 2",
    "p256, , other-host, , rejected, 2",
    "p256, any-host, other-host, , BoringSSL, 1",
    "p256, , untrusted, , rejected, 2",
    "untrusted, , p256, , rejected, 2"
  })
  void succeedsExactlyWhereTheJdkDoes(
      String followerKey,
      String followerRule,
      String leaderKey,
      String leaderRule,
      String outcome,
      int attempts)
      throws Exception {
    follower = settings(followerKey, followerRule);
    int port = listen(settings(leaderKey, leaderRule));

    assertThat(request(port, true)).isEqualTo(outcome);
    assertThat(accepted).hasSize(attempts);
    assertThat(request(port, false)).isEqualTo(outcome.equals("rejected") ? outcome : "JDK");
  }

  @Test
  void theNextConnectionPresentsARenewedCertificate() throws Exception {
    int port = listen(settings("p256", null));
    for (String key : List.of("p256", "rsa")) {
      follower = settings(key, null);

      assertThat(request(port, true)).isEqualTo("BoringSSL");
      assertThat(accepted.getLast().tls().getPeerPrincipal().getName()).isEqualTo("CN=" + key);
    }
  }

  @Test
  void anIdleConnectionToARevokedCertificateIsReplacedBeforeItsNextRequest() throws Exception {
    follower = settings("p256", null);
    PeerConnection connection = connection(listen(settings("p256", null)));
    assertThat(request(connection)).isEqualTo("JDK");

    revoked = _ -> accepted.size() == 1;

    assertThat(request(connection)).isEqualTo("JDK");
    assertThat(accepted).hasSize(2);
  }

  private int listen(TlsSettings leader) throws Exception {
    return world
        .network()
        .listen(
            "127.0.0.1",
            0,
            8,
            () -> leader,
            () -> {
              accepted.add(new AnsweringPeer());
              return accepted.getLast();
            })
        .port();
  }

  private PeerConnection connection(int port) {
    return peers.connection("127.0.0.1", port, loop, "test", 60_000, 1, PeerObserver.NONE);
  }

  private String request(int port, boolean fast) {
    PeerConnection connection = connection(port);
    if (fast) {
      connection.preferFastTls();
    }
    return request(connection);
  }

  /// @return the leader's provider, which is BoringSSL only if the follower's is too
  private String request(PeerConnection connection) {
    var outcome = new CompletableFuture<String>();
    loop.execute(() -> {
      connection.send(
          PeerRequest.of(new ApiVersionsRequestData()),
          60_000,
          ResponseHandler.parsed(
              ApiKeys.API_VERSIONS,
              _ ->
                  outcome.complete(
                      accepted.getLast().tls().getClass().getName().startsWith("io.netty")
                          ? "BoringSSL"
                          : "JDK"),
              failure ->
                  outcome.complete(
                      failure.kind() == PeerFailure.Kind.CLOSED
                          ? "rejected"
                          : failure.toString())));
    });
    return outcome.join();
  }

  private TlsSettings settings(String key, String rule) throws GeneralSecurityException {
    var stores = new DefaultSslEngineFactory();
    stores.configure(
        new ConfigDef()
            .withClientSslSupport()
            .parse(
                Map.of(
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    "src/test/resources/tls/" + key + ".pem",
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.truststore.location",
                    "src/test/resources/tls/authority.pem")));
    var keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(stores.keystore(), null);
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(stores.truststore());
    return new TlsSettings(
        "NODES",
        new Engines(stores, rule, () -> revoked),
        new TlsSettings.BoringSslAllowed(keys, trust, false),
        TlsSettings.ClientCertificate.REQUIRED);
  }

  private record Engines(
      DefaultSslEngineFactory stores, String rule, Supplier<Predicate<SSLSession>> revocations)
      implements TlsSettings.Engines {
    @Override
    public Predicate<SSLSession> revoked() {
      return revocations.get();
    }

    @Override
    public SSLEngine server() {
      SSLEngine engine = stores.createServerSslEngine("", -1);
      engine.setNeedClientAuth(true);
      return restricted(engine);
    }

    @Override
    public SSLEngine client(String host, int port) {
      return restricted(
          stores.createClientSslEngine(host, port, "any-host".equals(rule) ? "" : "https"));
    }

    private SSLEngine restricted(SSLEngine engine) {
      SSLParameters parameters = engine.getSSLParameters();
      switch (rule) {
        case "protocol" -> parameters.setProtocols(new String[] {"TLSv1.2"});
        case "suite" -> parameters.setCipherSuites(new String[] {"TLS_AES_256_GCM_SHA384"});
        case "signature" -> parameters.setSignatureSchemes(new String[] {"ecdsa_secp256r1_sha256"});
        case null, default -> {}
      }
      engine.setSSLParameters(parameters);
      return engine;
    }
  }
}
