package io.millrace.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.CallTrace;
import io.millrace.console.call.RefusalLog;
import io.millrace.console.call.Visitor;
import io.millrace.console.signin.DevAuthenticator;
import io.millrace.console.signin.Door;
import io.millrace.console.signin.OpenIdDoor;
import io.millrace.network.http.Answer;
import io.millrace.network.http.Flow;
import io.millrace.network.http.Limits;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs calls, each on a virtual thread of its own, and says in words what goes wrong.
final class Dispatch {

  static final String SIGN_OUT = "session/end";
  static final String UNAUTHENTICATED = "Credentials are missing, invalid or expired";

  private static final Logger LOG = LoggerFactory.getLogger(Dispatch.class);

  private final Door door;
  private final Semaphore calls;
  private final RefusalLog refusals;

  Dispatch(Door door, Limits limits, RefusalLog refusals) {
    this.refusals = refusals;
    this.door = door;
    this.calls = new Semaphore(limits.calls());
  }

  Answer failure(int status, String text) {
    return Json.answer(status, Map.of("error", text));
  }

  /// For who has to sign in first.
  Answer stranger(boolean sentToken) {
    return Json.answer(
        401,
        Map.of(
            "error",
            sentToken ? "The token is wrong or has expired" : "Sign in first",
            "signIn",
            door.way()));
  }

  /// Responds to one request, and may block.
  @FunctionalInterface
  interface Work {
    void run() throws CallFailure, IOException, InterruptedException;
  }

  void run(Reception.Admitted request, byte[] body, Flow flow) {
    run(Reception.call(request.head()), flow, () -> answer(request, body, flow));
  }

  void run(String name, Flow flow, Work work) {
    if (!calls.tryAcquire()) {
      flow.send(
          failure(503, "The node has too many concurrent requests. Try again")
              .with(HttpHeaderNames.RETRY_AFTER, "1"));
      return;
    }
    Thread thread =
        Thread.ofVirtual()
            .name("console " + name)
            .unstarted(() -> {
              try {
                reportFailures(name, flow, work);
              } finally {
                calls.release();
              }
            });
    flow.interruptInTime(thread);
    thread.start();
  }

  private void answer(Reception.Admitted request, byte[] body, Flow flow)
      throws CallFailure, IOException, InterruptedException {
    CallHandler handler = request.handler();
    Visitor visitor = request.visitor();
    if (handler != null && visitor != null) {
      HttpCall call = new HttpCall(request.head(), visitor, body, flow);
      CallTrace.audited(Reception.call(request.head()), handler, refusals).handle(call);
      call.end();
    } else if (Reception.call(request.head()).equals(SIGN_OUT)) {
      if (door instanceof DevAuthenticator dev) {
        dev.endSession(request.head().header(HttpHeaderNames.AUTHORIZATION));
      }
      flow.send(
          cookie(
              Json.answer(200, Map.of()),
              door.signOut(request.head().header(HttpHeaderNames.COOKIE))));
    } else {
      flow.send(signIn(Json.object(body), request));
    }
  }

  private void reportFailures(String name, Flow flow, Work work) {
    try {
      work.run();
    } catch (IOException _) {
      flow.abort();
    } catch (CallFailure e) {
      fail(flow, e.status(), String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      fail(flow, 504, "The request timed out");
    } catch (TimeoutException _) {
      fail(flow, 504, "The cluster does not respond");
    } catch (RuntimeException e) {
      if (Thread.interrupted() || e instanceof org.apache.kafka.common.errors.InterruptException) {
        fail(flow, 504, "The request timed out");
      } else {
        LOG.warn("the console's call {} failed", name, e);
        fail(flow, 500, "The request failed; see the node's log");
      }
    }
  }

  private Answer signIn(JsonNode body, Reception.Admitted request)
      throws CallFailure, InterruptedException {
    if (body.has("openid") && door instanceof OpenIdDoor openId) {
      return signInAt(openId, body.path("openid"), request);
    }
    String user = body.path("user").asText();
    String password = body.path("password").asText();
    if (door instanceof DevAuthenticator dev) {
      return Json.answer(
          200, Map.of("user", user, "token", dev.createSession(user, password, request.address())));
    }
    String proof = door.signIn(user, password, request.address());
    return cookie(Json.answer(200, Map.of("user", user)), proof);
  }

  /// The first step has no code yet. [Guard] has seen to it that the origin is this node.
  private static Answer signInAt(OpenIdDoor door, JsonNode step, Reception.Admitted request)
      throws CallFailure, InterruptedException {
    String origin = request.head().header(HttpHeaderNames.ORIGIN);
    if (origin == null) {
      throw CallFailure.badRequest("The header Origin is missing");
    }
    if (!step.has("code")) {
      OpenIdDoor.Detour detour = door.begin(origin);
      return cookie(Json.answer(200, Map.of("url", detour.url())), detour.cookie());
    }
    return cookie(
        Json.answer(200, Map.of()),
        door.finish(
            origin,
            step.path("code").asText(),
            step.path("state").asText(),
            request.head().header(HttpHeaderNames.COOKIE),
            request.address()));
  }

  private static Answer cookie(Answer answer, @Nullable String cookie) {
    return cookie == null || cookie.isEmpty()
        ? answer
        : answer.with(HttpHeaderNames.SET_COOKIE, cookie);
  }

  /// An answer that has begun can tell only by its last line.
  private void fail(Flow flow, int status, String text) {
    if (!flow.hasBegun()) {
      flow.send(failure(status, text));
      return;
    }
    try {
      if (flow.takesLines()) {
        flow.piece(Json.line(Map.of("error", text)));
        flow.finish();
      } else {
        flow.abort();
      }
    } catch (IOException _) {
      flow.abort();
    }
  }
}
