package io.millrace.export.delivery;

import io.millrace.network.http.ClientTls;
import io.millrace.network.http.OutboundHttp;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Posts gzip-compressed requests to one receiver. Redirects are not followed, because they could
/// send the credentials elsewhere. Thread-safe.
public final class HttpSender {

  private static final Logger LOG = LoggerFactory.getLogger(HttpSender.class);
  private static final Duration CONNECT = Duration.ofSeconds(5);
  private static final Duration ANSWER = Duration.ofSeconds(30);
  private static final int MOST_ANSWER_BYTES = 4 << 20;

  /// A mistaken `Retry-After` must not stop the export until the next restart.
  private static final long MAX_RETRY_AFTER_MS = 3_600_000;

  private final String url;
  private final Map<String, String> headers;
  private final Map<String, Object> ssl;
  private @Nullable SSLContext tls;
  private List<Long> storeTimes;
  private @Nullable OutboundHttp client;

  /// @param retryAfterMs the delay that `Retry-After` requests, or 0
  public record Reply(int status, byte[] body, long retryAfterMs) {

    public boolean isFine() {
      return status >= 200 && status < 300;
    }
  }

  /// Reads the certificates that the settings name.
  ///
  /// @param headers of each request
  /// @param ssl settings that begin so, as the user gave them
  /// @throws org.apache.kafka.common.KafkaException where one cannot be used
  public HttpSender(String url, Map<String, String> headers, Map<String, Object> ssl) {
    this.url = url.strip().replaceFirst("/+$", "");
    this.headers = Map.copyOf(headers);
    this.ssl = ssl;
    this.storeTimes = storeTimes();
    this.tls = ssl.isEmpty() ? null : ClientTls.context(ssl);
  }

  /// Posts and waits for the answer.
  ///
  /// @throws IOException where there is none
  public Reply post(String path, String type, byte[] body)
      throws IOException, InterruptedException {
    Map<String, String> all =
        new LinkedHashMap<>(Map.of("Content-Type", type, "Content-Encoding", "gzip"));
    all.putAll(headers);
    var response = client().post(URI.create(url + path), all, packed(body));
    return new Reply(
        response.status(), response.body(), retryAfterMs(response.retryAfter(), Instant.now()));
  }

  /// Parses seconds or an HTTP date. Returns 0 for anything else.
  static long retryAfterMs(String value, Instant now) {
    try {
      long delayMs =
          value.matches("\\d{1,15}")
              ? Long.parseLong(value) * 1_000
              : Duration.between(
                      now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from))
                  .toMillis();
      return Math.clamp(delayMs, 0, MAX_RETRY_AFTER_MS);
    } catch (DateTimeParseException _) {
      return 0;
    }
  }

  private static byte[] packed(byte[] body) throws IOException {
    var packed = new ByteArrayOutputStream(body.length / 4 + 64);
    try (var out = new GZIPOutputStream(packed)) {
      out.write(body);
    }
    return packed.toByteArray();
  }

  private List<Long> storeTimes() {
    return Stream.of(
            SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG)
        .filter(ssl::containsKey)
        .map(key -> new File(String.valueOf(ssl.get(key))).lastModified())
        .toList();
  }

  /// Made when first needed, since its classes take their time, and again when a store has changed.
  private synchronized OutboundHttp client() {
    List<Long> times = storeTimes();
    if (!times.equals(storeTimes)) {
      storeTimes = times;
      try {
        tls = ClientTls.context(ssl);
        client = null;
      } catch (KafkaException e) {
        LOG.error(
            "The new TLS files of an exporter cannot be used, the former ones stay: {}",
            e.getMessage());
      }
    }
    if (client == null) {
      client = new OutboundHttp(tls, CONNECT, ANSWER, MOST_ANSWER_BYTES);
    }
    return client;
  }
}
