package io.millrace.export;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;

/// A web server that keeps what it gets and answers as told, on the loopback address.
public final class FakeServer implements AutoCloseable {

  /// What came.
  public record Got(String path, String authorization, byte[] body) {}

  /// What to answer next; when there is nothing, 200 and an empty body.
  public record Told(int status, String body, String retryAfter) {
    public Told(int status, String body) {
      this(status, body, "");
    }
  }

  private final HttpServer server;
  private final BlockingQueue<Got> got = new LinkedBlockingQueue<>();

  public FakeServer(Told... answers) throws IOException {
    this(inOrder(List.of(answers).iterator()));
  }

  private static Function<Got, Told> inOrder(Iterator<Told> answers) {
    return _ -> answers.hasNext() ? answers.next() : new Told(200, "");
  }

  public FakeServer(Function<Got, Told> handler) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = new GZIPInputStream(exchange.getRequestBody()).readAllBytes();
          String credentials = exchange.getRequestHeaders().getFirst("Authorization");
          Got request =
              new Got(
                  exchange.getRequestURI().getPath(), credentials == null ? "" : credentials, body);
          Told next = handler.apply(request);
          byte[] answer = next.body().getBytes(StandardCharsets.UTF_8);
          if (!next.retryAfter().isEmpty()) {
            exchange.getResponseHeaders().set("Retry-After", next.retryAfter());
          }
          exchange.sendResponseHeaders(next.status(), answer.length == 0 ? -1 : answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
          got.add(request);
        });
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /// The next request, waited for.
  public Got next() throws InterruptedException {
    Got next = got.poll(30, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("nothing came");
    }
    return next;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
