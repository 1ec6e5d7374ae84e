package io.millrace.network.http;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The route table of a server. Filled before the first request.
public final class HttpRoutes {

  private final Map<String, HttpRoute> routes = new HashMap<>();

  /// Adds a route for all methods.
  ///
  /// @param path an exact path, or a prefix if it ends with `/`; the longest match wins
  public HttpRoutes add(String path, HttpRoute route) {
    if (routes.putIfAbsent(path, route) != null) {
      throw new IllegalArgumentException("duplicate route " + path);
    }
    return this;
  }

  /// Adds a route for GET and HEAD.
  public HttpRoutes get(String path, HttpRoute route) {
    Answer wrongMethod = Answer.text(405, "Use GET or HEAD").with("Allow", "GET, HEAD");
    return add(
        path,
        (head, client) ->
            head.reads() ? route.admit(head, client) : new HttpRoute.Rejected(wrongMethod));
  }

  /// Wraps each route that has been added so far.
  public HttpRoutes wrap(UnaryOperator<HttpRoute> filter) {
    routes.replaceAll((_, route) -> filter.apply(route));
    return this;
  }

  HttpRoute.Decision admit(Head head, InetAddress client) {
    return routes.entrySet().stream()
        .filter(route -> matches(route.getKey(), head.path()))
        .max(Comparator.comparingInt(route -> route.getKey().length()))
        .map(route -> route.getValue().admit(head, client))
        .orElseGet(() -> new HttpRoute.Rejected(Answer.text(404, "Not found")));
  }

  private static boolean matches(String route, String path) {
    return route.endsWith("/") ? path.startsWith(route) : path.equals(route);
  }
}
