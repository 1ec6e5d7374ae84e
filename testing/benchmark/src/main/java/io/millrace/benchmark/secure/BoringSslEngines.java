package io.millrace.benchmark.secure;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.KeyStore;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/// TLS 1.3 clients with BoringSSL, which leave more of the machine to the broker than the JDK's.
/// They connect only to nodes that the benchmark has started, and check no certificate.
public final class BoringSslEngines implements SslEngineFactory {
  private final SslContext context;

  public BoringSslEngines() throws SSLException {
    context =
        SslContextBuilder.forClient()
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm("")
            .protocols("TLSv1.3")
            .build();
  }

  /// It has no peer name, so it resumes no session.
  SSLEngine newEngine() {
    return context.newEngine(ByteBufAllocator.DEFAULT);
  }

  @Override
  public SSLEngine createClientSslEngine(String host, int port, String identification) {
    return newEngine();
  }

  @Override
  public SSLEngine createServerSslEngine(String host, int port) {
    throw new UnsupportedOperationException("only for clients");
  }

  @Override
  public boolean shouldBeRebuilt(Map<String, Object> settings) {
    return false;
  }

  @Override
  public Set<String> reconfigurableConfigs() {
    return Set.of();
  }

  @Override
  public @Nullable KeyStore keystore() {
    return null;
  }

  @Override
  public @Nullable KeyStore truststore() {
    return null;
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}
}
