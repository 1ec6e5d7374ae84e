package io.millrace.console.http;

import io.millrace.admin.api.Operation;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Routes;
import io.millrace.console.signin.Door;
import io.millrace.network.http.HttpRoutes;
import io.millrace.network.http.HttpServer;
import io.millrace.network.http.Limits;
import io.millrace.runtime.TlsSettings;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adds the console's pages and calls to the node's HTTP routes, and serves them.
public final class ConsoleServer {

  private ConsoleServer() {}

  /// What a server needs.
  ///
  /// @param host empty for all addresses
  /// @param port 0 for any free one
  /// @param tls null for none
  /// @param names by which browsers may call this node, in small letters
  /// @param routes asked for when the first browser comes
  /// @param nodeRoutes the probes, and `/metrics` if it has the console's address
  /// @param management null on a node that is not a broker
  public record Setup(
      String host,
      int port,
      @Nullable Supplier<TlsSettings> tls,
      Supplier<Collection<String>> names,
      Door door,
      Supplier<Routes> routes,
      Supplier<HttpRoutes> nodeRoutes,
      RefusalLog refusals,
      @Nullable ManagementCalls management) {}

  /// @throws IOException when the address cannot be bound, or the certificates cannot be used
  public static HttpServer open(Setup setup) throws IOException {
    return open(setup, Limits.USUAL);
  }

  static HttpServer open(Setup setup, Limits limits) throws IOException {
    return HttpServer.open(
        "console", setup.host(), setup.port(), setup.tls(), () -> routes(setup, limits), limits);
  }

  private static HttpRoutes routes(Setup setup, Limits limits) {
    Guard guard = new Guard(setup.names());
    Dispatch dispatch = new Dispatch(setup.door(), limits, setup.refusals());
    HttpRoutes routes =
        setup
            .nodeRoutes()
            .get()
            .add("/", new Pages())
            .wrap(guard::protect)
            .add(
                Reception.CALLS,
                new Reception(
                    guard, setup.door(), setup.routes().get(), limits, dispatch, setup.refusals()));
    ManagementCalls management = setup.management();
    return management == null
        ? routes
        : routes.add(
            Operation.PREFIX,
            new ManagementRoute(guard, setup.door(), dispatch, setup.refusals(), management));
  }
}
