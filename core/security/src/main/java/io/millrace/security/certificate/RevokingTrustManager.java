package io.millrace.security.certificate;

import java.net.Socket;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets the JDK validate a path, and also refuses revoked certificates and names expired ones.
public final class RevokingTrustManager extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager jdk;
  private final Supplier<Revocations> revocations;

  public RevokingTrustManager(X509ExtendedTrustManager jdk, Supplier<Revocations> revocations) {
    this.jdk = jdk;
    this.revocations = revocations;
  }

  private interface Validation {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Validation validation) throws CertificateException {
    try {
      validation.run();
    } catch (CertificateException e) {
      throw Stream.of(chain)
          .flatMap(certificate -> Certificates.expiry(certificate).stream())
          .findFirst()
          .filter(_ -> e.getCause() instanceof CertPathValidatorException)
          .map(text -> new CertificateException(text + "; " + Certificates.RENEW, e.getCause()))
          .orElse(e);
    }
    if (revocations.get().refusal(List.of(chain)).orElse(null) instanceof String text) {
      throw new CertificateException(text);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> jdk.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> jdk.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
