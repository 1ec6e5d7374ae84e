package io.millrace.tiering.store.real;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

class S3ClientsTest {

  /// The server is the proxy, so that the name needs no resolution.
  @Test
  void reachesAnEndpointWithAnUnderscoreByPathStyle() throws IOException {
    List<String> requests = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.add(
              exchange.getRequestHeaders().getFirst("Host")
                  + " "
                  + exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    var settings =
        new StoreSettings(
            Map.of(
                StoreSettings.S3_ENDPOINT, "http://my_store:9000",
                StoreSettings.S3_PATH_STYLE, "false",
                StoreSettings.S3_REGION, "us-east-1",
                StoreSettings.S3_ACCESS_KEY, "id",
                StoreSettings.S3_SECRET_KEY, "secret"));
    var proxy =
        new EnvironmentProxy(Map.of("HTTP_PROXY", "127.0.0.1:" + server.getAddress().getPort()));
    try (S3Client client = S3Clients.of(settings, S3PutOptions.of(settings), proxy)) {
      client.deleteObject(request -> request.bucket("bucket").key("key"));
    } finally {
      server.stop(0);
    }

    assertThat(requests).containsExactly("my_store:9000 /bucket/key");
  }
}
