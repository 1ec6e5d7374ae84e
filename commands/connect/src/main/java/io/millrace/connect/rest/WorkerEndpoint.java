package io.millrace.connect.rest;

import io.millrace.network.http.ClientTls;
import io.millrace.network.http.OutboundHttp;
import io.millrace.network.http.UrlAuthority;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/// The HTTP connection to a worker: its URL, credentials and certificates.
final class WorkerEndpoint {
  private static final int MAX_RESPONSE_BYTES = 32 << 20;
  private static final String TLS_REMEDY =
      "name its CA and, if it requires one, your certificate in --worker-tls FILE, as ssl.truststore.* and ssl.keystore.*";

  private final OutboundHttp http;
  private final String url;
  private final Map<String, String> headers = new HashMap<>();
  private final Duration timeout;

  record Response(int status, String body) {}

  WorkerEndpoint(String address, @Nullable Path tlsFile, Duration timeout) {
    URI uri = parse(address);
    this.url = uri.toString().replaceFirst("//[^/]*@", "//").replaceAll("/+$", "");
    this.timeout = timeout;
    this.http =
        new OutboundHttp(
            tlsFile == null ? null : readTls(tlsFile), timeout, timeout, MAX_RESPONSE_BYTES);
    headers.put("Content-Type", "application/json");
    UrlAuthority.of(uri)
        .map(UrlAuthority::userInfo)
        .map(user -> Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)))
        .ifPresent(encoded -> headers.put("Authorization", "Basic " + encoded));
  }

  private static URI parse(String address) {
    try {
      URI uri = URI.create(address.contains("://") ? address : "http://" + address);
      if (UrlAuthority.of(uri).isPresent()
          && Set.of("http", "https").contains(String.valueOf(uri.getScheme()))) {
        return uri;
      }
    } catch (IllegalArgumentException _) {
      // Its message would show the password.
    }
    throw CommandFailure.usage(
        "the worker's URL is invalid", "expected http[s]://[USER:PASSWORD@]HOST:PORT");
  }

  private static SSLContext readTls(Path file) {
    Map<String, String> properties = NodeProperties.read(file);
    if (properties.keySet().stream().noneMatch(key -> key.startsWith("ssl."))) {
      throw CommandFailure.usage(file + " has no ssl.* properties", TLS_REMEDY);
    }
    try {
      // Resolves references to config providers.
      return ClientTls.context(new AbstractConfig(new ConfigDef(), properties, false).originals());
    } catch (KafkaException e) {
      throw CommandFailure.usage(
          "cannot use "
              + file
              + ": "
              + e.getMessage()
              + (e.getCause() == null ? "" : ": " + e.getCause().getMessage()),
          "");
    }
  }

  /// Without credentials.
  String url() {
    return url;
  }

  Response exchange(String method, String path, @Nullable String json) throws InterruptedException {
    byte[] body = json == null ? null : json.getBytes(StandardCharsets.UTF_8);
    try {
      var response = http.send(method, URI.create(url + path), headers, body, timeout);
      return new Response(response.status(), new String(response.body(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw unreachable(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private CommandFailure unreachable(Throwable cause) {
    if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
      return new CommandFailure(
          ExitCode.UNREACHABLE,
          "timed out after " + timeout.toSeconds() + " s waiting for the Connect worker at " + url,
          "see the worker's log; --timeout waits longer",
          cause);
    }
    String reason = ": " + Objects.requireNonNullElse(cause.getMessage(), "cannot connect");
    if (cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException) {
      return new CommandFailure(
          ExitCode.UNREACHABLE,
          "no Connect worker responds at " + url + reason,
          "start one with millrace connect start, or select one with --url",
          cause);
    }
    // A server refuses a client certificate after the handshake, often by closing the connection.
    return new CommandFailure(
        ExitCode.UNREACHABLE,
        "the connection to " + url + " failed" + reason,
        url.startsWith("https:") ? TLS_REMEDY : "if the worker uses TLS, its URL begins with https",
        cause);
  }
}
