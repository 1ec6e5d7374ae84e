package io.millrace.console.http;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Visitor;
import io.millrace.console.signin.Door;
import io.millrace.network.http.Answer;
import io.millrace.network.http.Head;
import io.millrace.network.http.HttpRoute;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The HTTP route of the management API. Accepts the console's token or session, or a SCRAM user's
/// password by Basic authentication.
record ManagementRoute(
    Guard guard, Door door, Dispatch dispatch, RefusalLog refusals, ManagementCalls calls)
    implements HttpRoute {

  /// Small, because a body is read before its password is checked.
  private static final int MAX_BODY_BYTES = 64 << 10;

  private static final String BASIC = "Basic ";

  @Override
  public HttpRoute.Decision admit(Head head, InetAddress address) {
    Guard.Refusal refused = guard.judge(head);
    if (refused != null) {
      refusals.refused(null, address, head.path(), null, refused.reason());
      return new HttpRoute.Rejected(dispatch.failure(refused.status(), refused.reason()));
    }
    return new HttpRoute.Accepted(
        MAX_BODY_BYTES,
        (body, flow) ->
            dispatch.run("management", flow, () -> flow.send(respond(head, address, body))));
  }

  private Answer respond(Head head, InetAddress address, byte[] body)
      throws CallFailure, InterruptedException {
    Visitor visitor = authenticate(head, address);
    if (visitor == null) {
      refusals.refused(null, address, head.path(), null, Dispatch.UNAUTHENTICATED);
      return dispatch
          .failure(401, Dispatch.UNAUTHENTICATED)
          .with(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Millrace\", charset=\"UTF-8\"");
    }
    String json = calls.call(visitor, head, new String(body, StandardCharsets.UTF_8));
    return new Answer(200, "application/json", (json + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private @Nullable Visitor authenticate(Head head, InetAddress address) throws CallFailure {
    String header = head.header(HttpHeaderNames.AUTHORIZATION);
    Visitor known = door.visitor(header, head.header(HttpHeaderNames.COOKIE), address);
    if (known != null
        || header == null
        || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return known;
    }
    String[] credentials;
    try {
      credentials =
          new String(
                  Base64.getDecoder().decode(header.substring(BASIC.length()).strip()),
                  StandardCharsets.UTF_8)
              .split(":", 2);
    } catch (IllegalArgumentException _) {
      return null;
    }
    return credentials.length == 2
        ? door.authenticate(credentials[0], credentials[1], address)
        : null;
  }
}
