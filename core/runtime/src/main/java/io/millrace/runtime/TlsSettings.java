package io.millrace.runtime;

import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;

/// The TLS configuration of one listener, for accepted and outgoing connections. Immutable.
///
/// @param name identifies the listener in the log
/// @param engines define which handshakes succeed
/// @param provider whether BoringSSL may replace `engines` where the result is the same
/// @param clientCertificate applies to accepted connections
public record TlsSettings(
    String name, Engines engines, Provider provider, ClientCertificate clientCertificate) {

  public static final Predicate<SSLSession> NONE_REVOKED = _ -> false;

  /// Whether clients present a certificate.
  public enum ClientCertificate {
    NONE,
    REQUESTED,
    REQUIRED
  }

  /// Creates fully configured engines. Thread-safe.
  public interface Engines {
    SSLEngine server();

    SSLEngine client(String host, int port);

    /// Matches the sessions whose peer has a revoked certificate. It is another object after each
    /// change.
    default Predicate<SSLSession> revoked() {
      return NONE_REVOKED;
    }
  }

  /// The TLS implementations that the configuration permits.
  public sealed interface Provider {}

  /// Every connection uses [Engines].
  ///
  /// @param reason for the log
  public record EnginesOnly(String reason) implements Provider {}

  /// BoringSSL may be used, with the same key and trust store as [Engines].
  ///
  /// @param verifiesPeers also where it must verify a peer, although it supports fewer key types
  public record BoringSslAllowed(
      KeyManagerFactory keys, TrustManagerFactory trust, boolean verifiesPeers)
      implements Provider {}

  /// The same settings for a server that never requests a client certificate.
  public TlsSettings withoutClientAuth(String newName) {
    Engines anonymous =
        new Engines() {
          @Override
          public SSLEngine server() {
            SSLEngine engine = engines.server();
            engine.setNeedClientAuth(false);
            return engine;
          }

          @Override
          public SSLEngine client(String host, int port) {
            return engines.client(host, port);
          }
        };
    return new TlsSettings(newName, anonymous, provider, ClientCertificate.NONE);
  }
}
