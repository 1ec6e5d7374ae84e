package io.millrace.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.TextFormat;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// A schema registry on a local port, with fixed responses.
final class TestRegistry implements AutoCloseable {

  /// Response bodies by path and query.
  final Map<String, String> responses = new ConcurrentHashMap<>();

  /// The path and `Authorization` header of each request.
  final List<String> requests = new CopyOnWriteArrayList<>();

  /// The status for all other paths.
  volatile int errorStatus = 404;

  private final HttpServer server;

  TestRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().toString();
          requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
          String response = responses.get(path);
          if (response == null) {
            exchange.sendResponseHeaders(errorStatus, -1);
          } else {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.getBytes(UTF_8));
          }
          exchange.close();
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void avro(String path, String schema) {
    responses.put(path, new ObjectMapper().createObjectNode().put("schema", schema).toString());
  }

  /// @param descriptor a `FileDescriptorProto` in Protobuf's text format
  /// @param references imported files, each registered as version 1 of the subject of that name
  void protobuf(String path, String descriptor, String... references) throws IOException {
    var response = new ObjectMapper().createObjectNode().put("schemaType", "PROTOBUF");
    for (String name : references) {
      response
          .withArray("references")
          .addObject()
          .put("name", name)
          .put("subject", name)
          .put("version", 1);
    }
    responses.put(path, response.toString());
    response.put("schema", TextFormat.parse(descriptor, FileDescriptorProto.class).toByteArray());
    responses.put(path + "?format=serialized", response.toString());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
