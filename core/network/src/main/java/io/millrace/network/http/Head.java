package io.millrace.network.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The head of a request, read once.
///
/// @param path decoded, without the query
/// @param host as the browser names this node, with the port; null where it names none, or several
public record Head(
    HttpMethod method,
    String path,
    Map<String, List<String>> query,
    @Nullable String host,
    HttpHeaders headers) {

  public static final int MOST_PARAMETERS = 50;
  private static final Pattern GZIP = Pattern.compile("(?i)gzip(\\s*;\\s*q=(1|0\\.0*[1-9]).*)?");

  /// @throws IllegalArgumentException where the target is no path
  static Head of(HttpRequest request) {
    String target = request.uri();
    if (!target.startsWith("/")) {
      throw new IllegalArgumentException("a path must begin with /");
    }
    QueryStringDecoder decoder =
        QueryStringDecoder.builder()
            .maxParams(MOST_PARAMETERS)
            .semicolonIsNormalChar(true)
            .build(target);
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    return new Head(
        request.method(),
        decoder.path(),
        decoder.parameters(),
        hosts.size() == 1 ? hosts.getFirst() : null,
        request.headers());
  }

  /// Whether `Accept-Encoding` lists gzip with a weight above zero.
  public boolean acceptsGzip() {
    return headers.getAll(HttpHeaderNames.ACCEPT_ENCODING).stream()
        .flatMap(value -> Arrays.stream(value.split(",")))
        .anyMatch(coding -> GZIP.matcher(coding.strip()).matches());
  }

  public boolean reads() {
    return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
  }

  public @Nullable String parameter(String name) {
    List<String> values = query.get(name);
    return values == null ? null : values.getFirst();
  }

  public @Nullable String header(CharSequence name) {
    return headers.get(name);
  }
}
