package io.millrace.console.http;

import io.millrace.admin.api.Operation;
import io.millrace.network.http.Answer;
import io.millrace.network.http.Head;
import io.millrace.network.http.HttpRoute;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Judges a request by its head: whether it is meant for this node, and comes from its own pages.
///
/// | attack | held off by |
/// |---|---|
/// | another site's name that leads here (DNS rebinding) | `Host` must be an address or a known name |
/// | another site's page or form that sends a call | `Origin`, a header of ours, JSON only |
final class Guard {

  /// Only our own scripts can set it: for those of other sites the browser asks first, and gets no
  /// answer that allows it.
  static final String OURS = "X-Millrace";

  private final Supplier<Collection<String>> names;

  /// @param names by which this node is known, in small letters
  Guard(Supplier<Collection<String>> names) {
    this.names = names;
  }

  /// Why a request is not answered.
  record Refusal(int status, String reason) {}

  /// Applies [#judge] before a route that responds in plain text.
  HttpRoute protect(HttpRoute route) {
    return (head, client) -> {
      Refusal refusal = judge(head);
      return refusal == null
          ? route.admit(head, client)
          : new HttpRoute.Rejected(Answer.text(refusal.status(), refusal.reason()));
    };
  }

  /// Null where it may go on.
  @Nullable Refusal judge(Head head) {
    String host = head.host();
    if (host == null) {
      return new Refusal(400, "The header Host is missing");
    }
    if (!isKnown(host)) {
      return new Refusal(
          421, "The Host header is not a name of this node. Add it to console.host.names");
    }
    boolean management = head.path().startsWith(Operation.PREFIX);
    if (!management && !head.path().startsWith(Reception.CALLS)) {
      return head.reads() ? null : new Refusal(405, "Pages can only be read");
    }
    boolean changes = head.method().equals(HttpMethod.POST);
    if (!head.reads() && !changes) {
      return new Refusal(405, "Requests must use GET or POST");
    }
    // Scripts need no header of ours: another site can neither read a response nor post JSON.
    if (!(management || "1".equals(head.header(OURS))) || !isFromHere(head, host)) {
      return new Refusal(403, "Cross-origin requests are not allowed");
    }
    if (changes && !isJson(head.header(HttpHeaderNames.CONTENT_TYPE))) {
      return new Refusal(415, "Changes are sent as application/json");
    }
    return null;
  }

  private boolean isKnown(String host) {
    int colon = host.lastIndexOf(':');
    String name = colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    if (name.startsWith("[") && name.endsWith("]")) {
      return NetUtil.isValidIpV6Address(name.substring(1, name.length() - 1));
    }
    String small = name.toLowerCase(Locale.ROOT);
    return NetUtil.isValidIpV4Address(small)
        || small.equals("localhost")
        || names.get().contains(small);
  }

  /// Programs that are no browsers send neither of the two headers.
  private static boolean isFromHere(Head head, String host) {
    String site = head.header("Sec-Fetch-Site");
    if (site != null && !site.equals("same-origin") && !site.equals("none")) {
      return false;
    }
    String origin = head.header(HttpHeaderNames.ORIGIN);
    return origin == null
        || origin.equalsIgnoreCase("http://" + host)
        || origin.equalsIgnoreCase("https://" + host);
  }

  private static boolean isJson(@Nullable String type) {
    return type != null
        && type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT).equals("application/json");
  }
}
