package io.millrace.console.http;

import io.millrace.console.call.CallHandler;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.signin.Door;
import io.millrace.network.http.Head;
import io.millrace.network.http.HttpRoute;
import io.millrace.network.http.Limits;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// The route of the console's calls: authenticates the user and finds the handler.
final class Reception implements HttpRoute {

  static final String CALLS = "/api/";

  /// The one call before a visitor is known.
  static final String SESSION = "session";

  private final Guard guard;
  private final Door door;
  private final Routes routes;
  private final Dispatch dispatch;
  private final Limits limits;
  private final RefusalLog refusals;

  Reception(
      Guard guard,
      Door door,
      Routes routes,
      Limits limits,
      Dispatch dispatch,
      RefusalLog refusals) {
    this.guard = guard;
    this.door = door;
    this.routes = routes;
    this.limits = limits;
    this.dispatch = dispatch;
    this.refusals = refusals;
  }

  /// An accepted call.
  ///
  /// @param visitor null before sign-in
  /// @param handler null for sign-in and sign-out
  record Admitted(
      Head head, @Nullable Visitor visitor, @Nullable CallHandler handler, InetAddress address) {}

  /// The name of a call in [Routes].
  static String call(Head head) {
    return head.path().substring(CALLS.length());
  }

  @Override
  public HttpRoute.Decision admit(Head head, InetAddress address) {
    Guard.Refusal refused = guard.judge(head);
    if (refused != null) {
      refusals.refused(null, address, call(head), null, refused.reason());
      return new HttpRoute.Rejected(dispatch.failure(refused.status(), refused.reason()));
    }
    Visitor visitor =
        door.visitor(
            head.header(HttpHeaderNames.AUTHORIZATION),
            head.header(HttpHeaderNames.COOKIE),
            address);
    if (call(head).equals(SESSION) && !head.reads()) {
      return accept(new Admitted(head, visitor, null, address), limits.signInBytes());
    }
    if (visitor == null) {
      // Every page begins by asking whether it has a session.
      if (!call(head).equals(SESSION) || head.header(HttpHeaderNames.AUTHORIZATION) != null) {
        refusals.refused(null, address, call(head), null, Dispatch.UNAUTHENTICATED);
      }
      return new HttpRoute.Rejected(
          dispatch.stranger(head.header(HttpHeaderNames.AUTHORIZATION) != null));
    }
    CallHandler handler = routes.handler(head.reads(), call(head));
    if (handler == null && !call(head).equals(Dispatch.SIGN_OUT)) {
      return new HttpRoute.Rejected(dispatch.failure(404, "There is no such call"));
    }
    return accept(new Admitted(head, visitor, handler, address), limits.bodyBytes());
  }

  private HttpRoute.Decision accept(Admitted request, int maxBodyBytes) {
    return new HttpRoute.Accepted(maxBodyBytes, (body, flow) -> dispatch.run(request, body, flow));
  }
}
