package io.millrace.security;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Hears who signs in, and who could not. Any thread; must not wait.
public interface SignInObserver {

  SignInObserver NONE =
      new SignInObserver() {
        @Override
        public void signedIn(
            KafkaPrincipal principal, InetAddress address, String listener, String mechanism) {}

        @Override
        public void refused(RefusedSignIn refusal) {}
      };

  /// @param mechanism of SASL, or `TLS` for a client's certificate
  void signedIn(KafkaPrincipal principal, InetAddress address, String listener, String mechanism);

  void refused(RefusedSignIn refusal);
}
