package io.millrace.toolkit.cert;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Sockets;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The certificates that a listener shows.
///
/// @param chain the listener's own first
/// @param fits whether its names include the host that was asked for
/// @param trusted whether a given authority has signed it; true where none was given
/// @param handshakeFailure why this client rejected the handshake; empty if it did not
public record Listener(
    List<X509Certificate> chain, boolean fits, boolean trusted, String handshakeFailure) {
  private static final int TIMEOUT_MS = 10_000;

  /// Connects, and looks at what the listener shows. Nothing else is sent to it.
  ///
  /// @param authorities empty for none
  public static Listener ask(String host, int port, Collection<X509Certificate> authorities) {
    Witness witness = new Witness(authorities);
    String handshakeFailure = "";
    try (Socket plain = Sockets.connect(host, port, TIMEOUT_MS)) {
      plain.setSoTimeout(TIMEOUT_MS);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {witness}, null);
      try (SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
      }
    } catch (IOException e) {
      // A listener may refuse us after it has shown its certificate: we have none.
      if (witness.chain.isEmpty()) {
        throw new CommandFailure(
            plainly(e) ? ExitCode.FAILED : ExitCode.UNREACHABLE,
            "no certificate from " + Utils.formatAddress(host, port) + ": " + e.getMessage(),
            "is this a listener with TLS?",
            e);
      }
      // The JDK has no exception type for a signature that does not match the certificate.
      String reason = String.valueOf(e.getMessage());
      handshakeFailure = reason.contains("signature") ? reason : "";
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has TLS", e);
    }
    return new Listener(witness.chain, witness.fits, witness.trusted, handshakeFailure);
  }

  private static boolean plainly(IOException e) {
    return e instanceof SSLException;
  }

  /// Takes every certificate, and notes what a careful client would say to it.
  private static final class Witness extends X509ExtendedTrustManager {
    private final Collection<X509Certificate> authorities;
    private List<X509Certificate> chain = List.of();
    private boolean fits;
    private boolean trusted;

    Witness(Collection<X509Certificate> authorities) {
      this.authorities = authorities;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String type, @Nullable Socket socket) {
      chain = List.of(shown);
      // Who trusts this very certificate has nothing left to check but its names.
      fits = accepts(List.of(shown[0]), type, socket);
      trusted = authorities.isEmpty() || accepts(authorities, type, null);
    }

    private boolean accepts(
        Collection<X509Certificate> trusts, String type, @Nullable Socket socket) {
      try {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (X509Certificate each : trusts) {
          store.setCertificateEntry("c" + store.size(), each);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        X509ExtendedTrustManager careful = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        X509Certificate[] shown = new ArrayList<>(chain).toArray(X509Certificate[]::new);
        if (socket == null) {
          careful.checkServerTrusted(shown, type);
        } else {
          careful.checkServerTrusted(shown, type, socket);
        }
        return true;
      } catch (CertificateException _) {
        return false;
      } catch (GeneralSecurityException | IOException e) {
        throw new IllegalStateException("a key store in memory failed", e);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String type, SSLEngine engine) {
      checkServerTrusted(shown, type, (Socket) null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] shown, String type) {
      checkServerTrusted(shown, type, (Socket) null);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String type, Socket socket)
        throws CertificateException {
      throw new CertificateException("no server");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String type, SSLEngine engine)
        throws CertificateException {
      throw new CertificateException("no server");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] shown, String type)
        throws CertificateException {
      throw new CertificateException("no server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
