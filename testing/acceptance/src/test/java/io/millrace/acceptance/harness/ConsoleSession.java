package io.millrace.acceptance.harness;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/// Calls a console as a browser does, with the cookie of the last sign-in.
public final class ConsoleSession {
  private static final HttpClient BROWSER = HttpClient.newHttpClient();

  private final String address;
  private String cookie = "";

  /// @param address `host:port`
  public ConsoleSession(String address) {
    this.address = address;
  }

  public HttpResponse<String> signIn(String user, String password)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        post("session", "{\"user\":\"%s\",\"password\":\"%s\"}".formatted(user, password));
    cookie = response.headers().firstValue("Set-Cookie").orElse("").split(";", 2)[0];
    return response;
  }

  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return BROWSER.send(request(path).build(), BodyHandlers.ofString());
  }

  public HttpResponse<String> post(String path, String json)
      throws IOException, InterruptedException {
    return BROWSER.send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(json))
            .build(),
        BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + address + "/api/" + path))
        .header("X-Millrace", "1")
        .header("Cookie", cookie);
  }
}
