package io.millrace.server.http;

import io.millrace.config.MetricsSecurity;
import io.millrace.management.metrics.NodeMetrics;
import io.millrace.network.http.Answer;
import io.millrace.network.http.Flow;
import io.millrace.network.http.Head;
import io.millrace.network.http.HttpRoute;
import io.millrace.network.http.PasswordThrottle;
import io.millrace.runtime.metrics.Exposition;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/metrics`. The text is streamed at the scraper's pace and never held in memory.
final class MetricsRoute implements HttpRoute {

  private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);

  /// Each running scrape holds the status of every partition. Further scrapes wait.
  static final int MAX_SCRAPES = 4;

  /// Limits how long a scraper that reads slowly can delay the others.
  private static final long SCRAPE_TIMEOUT_MS = 60_000;

  private final NodeMetrics metrics;
  private final MetricsSecurity security;
  private final PasswordThrottle throttle = new PasswordThrottle(System::nanoTime);
  private final Semaphore scrapes = new Semaphore(MAX_SCRAPES, true);

  MetricsRoute(NodeMetrics metrics, MetricsSecurity security) {
    this.metrics = metrics;
    this.security = security;
  }

  @Override
  public HttpRoute.Decision admit(Head head, InetAddress client) {
    // There is only one account, so each address counts as its own.
    String account = client.getHostAddress();
    long wait = throttle.waitSeconds(account, client);
    if (wait > 0) {
      return new HttpRoute.Rejected(
          Answer.text(429, "Too many wrong credentials").with("Retry-After", String.valueOf(wait)));
    }
    String credentials = head.header("Authorization");
    if (!security.accepts(credentials)) {
      if (credentials != null && !credentials.isBlank()) {
        throttle.onFailure(account, client);
      }
      return new HttpRoute.Rejected(
          Answer.text(401, "Authentication is required")
              .with("WWW-Authenticate", security.challenge()));
    }
    Names names = Names.of(head.parameter("names"));
    if (names == null) {
      return new HttpRoute.Rejected(Answer.text(400, "names must be strimzi or confluent"));
    }
    return new HttpRoute.Accepted(
        0,
        (_, flow) -> {
          Thread thread =
              Thread.ofVirtual()
                  .name("scrape")
                  .unstarted(() -> scrape(names, head.acceptsGzip(), flow));
          flow.interruptInTime(thread);
          thread.start();
        });
  }

  private void scrape(Names names, boolean gzip, Flow flow) {
    try {
      scrapes.acquire();
      try {
        stream(metrics.collect().get(), names, gzip, flow);
      } finally {
        scrapes.release();
      }
    } catch (InterruptedException _) {
      if (flow.isOpen()) {
        flow.send(Answer.text(503, "Timed out waiting for metrics").with("Retry-After", "1"));
      }
    } catch (IOException | MetricSink.ClosedException _) {
      flow.abort();
    } catch (ExecutionException | RuntimeException | OutOfMemoryError e) {
      flow.abort();
      LOG.warn("A metrics scrape failed", e);
    }
  }

  private static void stream(MetricSource source, Names names, boolean gzip, Flow flow)
      throws IOException {
    flow.begin(
        false, Exposition.CONTENT_TYPE, gzip ? Map.of("Content-Encoding", "gzip") : Map.of());
    Future<?> timeout = flow.abortAfter(SCRAPE_TIMEOUT_MS);
    try (OutputStream body = gzip ? new FastGzip(flow.body()) : flow.body()) {
      Writer text = new BufferedWriter(new OutputStreamWriter(body, StandardCharsets.UTF_8));
      source.write(new Exposition(names, text));
      text.flush();
    } finally {
      timeout.cancel(false);
    }
    flow.finish();
  }

  /// The text is repetitive enough for the cheapest compression level.
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, 8 << 10);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
