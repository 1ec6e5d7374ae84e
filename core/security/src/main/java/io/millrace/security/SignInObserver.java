package io.millrace.security;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Hears who signs in, and who could not. Any thread; must not wait.
public interface SignInObserver {

  SignInObserver NONE =
      new SignInObserver() {
        @Override
        public void signedIn(
            KafkaPrincipal principal,
            InetAddress address,
            String listener,
            String mechanism,
            @Nullable X509Certificate certificate) {}

        @Override
        public void refused(RefusedSignIn refusal) {}
      };

  /// @param mechanism of SASL, or `TLS` for a client's certificate
  void signedIn(
      KafkaPrincipal principal,
      InetAddress address,
      String listener,
      String mechanism,
      @Nullable X509Certificate certificate);

  /// The same without a certificate.
  default void signedIn(
      KafkaPrincipal principal, InetAddress address, String listener, String mechanism) {
    signedIn(principal, address, listener, mechanism, null);
  }

  void refused(RefusedSignIn refusal);
}
