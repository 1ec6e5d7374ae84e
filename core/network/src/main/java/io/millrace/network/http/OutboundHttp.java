package io.millrace.network.http;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.DnsResolver;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.ssl.SSLContexts;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/// Blocking HTTP requests to other systems. Unlike the JDK's clients, it tries every address of a
/// host name, and accepts names with underscores. It never retries a request, and never follows a
/// redirect, which could send credentials elsewhere. Thread-safe.
public final class OutboundHttp {

  private static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(30);

  private final CloseableHttpClient client;
  private final int maxBodyBytes;

  /// @param retryAfter the `Retry-After` header, or empty
  public record Response(int status, byte[] body, String retryAfter) {}

  /// @param tls null for the JVM's default
  /// @param connectTimeout for each address
  /// @param readTimeout the longest pause in a response
  public OutboundHttp(
      @Nullable SSLContext tls, Duration connectTimeout, Duration readTimeout, int maxBodyBytes) {
    this(tls, connectTimeout, readTimeout, maxBodyBytes, SystemDefaultDnsResolver.INSTANCE);
  }

  OutboundHttp(
      @Nullable SSLContext tls,
      Duration connectTimeout,
      Duration readTimeout,
      int maxBodyBytes,
      DnsResolver names) {
    this.maxBodyBytes = maxBodyBytes;
    var timeouts =
        ConnectionConfig.custom()
            .setConnectTimeout(Timeout.of(connectTimeout))
            .setSocketTimeout(Timeout.of(readTimeout))
            .setValidateAfterInactivity(TimeValue.ZERO_MILLISECONDS)
            .build();
    this.client =
        HttpClients.custom()
            .setConnectionManager(
                PoolingHttpClientConnectionManagerBuilder.create()
                    .setDefaultConnectionConfig(timeouts)
                    .setDnsResolver(names)
                    .setTlsSocketStrategy(
                        encryption(tls == null ? SSLContexts.createDefault() : tls))
                    .build())
            .setDefaultRequestConfig(
                RequestConfig.custom()
                    .setProtocolUpgradeEnabled(false)
                    .setAuthenticationEnabled(false)
                    .build())
            .setProxySelector(ProxySelector.getDefault())
            .setUserAgent("Millrace")
            .disableAutomaticRetries()
            .disableRedirectHandling()
            .disableCookieManagement()
            .disableContentCompression()
            .disableConnectionState()
            .build();
  }

  /// The JDK's check refuses every certificate for a host name with an underscore.
  private static TlsSocketStrategy encryption(SSLContext tls) {
    var jdk = new DefaultClientTlsStrategy(tls, HostnameVerificationPolicy.BUILTIN, null);
    var apache =
        new DefaultClientTlsStrategy(
            tls, HostnameVerificationPolicy.CLIENT, new DefaultHostnameVerifier());
    return (socket, host, port, attachment, context) ->
        (host.contains("_") ? apache : jdk).upgrade(socket, host, port, attachment, context);
  }

  public Response get(URI url, Map<String, String> headers)
      throws IOException, InterruptedException {
    return send("GET", url, headers, null, DEFAULT_DEADLINE);
  }

  public Response post(URI url, Map<String, String> headers, byte[] body)
      throws IOException, InterruptedException {
    return send("POST", url, headers, body, DEFAULT_DEADLINE);
  }

  /// Runs on another thread, because an interrupt does not end a platform thread's socket read.
  ///
  /// @param deadline for the whole exchange, including the response body
  /// @throws IOException with the reason as its cause
  public Response send(
      String method,
      URI url,
      Map<String, String> headers,
      byte @Nullable [] body,
      Duration deadline)
      throws IOException, InterruptedException {
    var request = new HttpUriRequestBase(method, url);
    if (body != null) {
      request.setEntity(new ByteArrayEntity(body, null));
    }
    headers.forEach(request::setHeader);
    var exchange =
        new FutureTask<>(() -> client.execute(request, response -> read(request, response)));
    Thread.ofVirtual().name("http-request").start(exchange);
    try {
      return exchange.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException("no response within " + deadline.toSeconds() + " s", e);
    } finally {
      request.cancel();
    }
  }

  private Response read(HttpUriRequestBase request, ClassicHttpResponse response)
      throws IOException {
    HttpEntity entity = response.getEntity();
    byte[] body = entity == null ? new byte[0] : entity.getContent().readNBytes(maxBodyBytes + 1);
    if (body.length > maxBodyBytes) {
      request.cancel(); // Closing the response would read the rest.
      throw new IOException("the response has more than " + maxBodyBytes + " bytes");
    }
    Header retryAfter = response.getFirstHeader("Retry-After");
    return new Response(response.getCode(), body, retryAfter == null ? "" : retryAfter.getValue());
  }
}
