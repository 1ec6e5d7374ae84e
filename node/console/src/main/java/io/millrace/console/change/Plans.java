package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallTrace;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The calls `plan` and `do`. What is done is what was shown: a plan is kept until then, for its
/// visitor alone, and is done once.
public final class Plans {

  private static final int MOST = 500;
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(15);
  private static final int ID_BYTES = 16;

  private final Routes routes;
  private final SecureRandom random = new SecureRandom();

  private final Cache<String, Kept> plans = new LRUCache<>(MOST);

  private Plans(Routes routes) {
    this.routes = routes;
  }

  public static void addTo(Routes routes) {
    Plans plans = new Plans(routes);
    routes.post("plan", plans::plan).post("do", plans::carryOut);
  }

  private record Kept(
      String kind, Plan plan, Plan.Work work, KafkaPrincipal principal, long nanos) {}

  record Shown(
      String plan,
      String title,
      List<Plan.Row> rows,
      @Nullable String command,
      @Nullable String confirm,
      @Nullable String blocked,
      Map<String, Object> review) {}

  private void plan(Call call) throws CallFailure, IOException, InterruptedException {
    JsonNode wish = call.body();
    String kind = wish.path("kind").asText();
    Planner planner = routes.planner(kind);
    CallTrace.onChange(kind);
    PlannedChange change = planner.plan(call.visitor(), wish);
    Plan plan = change.plan();
    String id =
        keep(new Kept(kind, plan, change.work(), call.visitor().principal(), System.nanoTime()));
    call.answer(
        new Shown(
            id,
            plan.title(),
            plan.rows(),
            plan.command(),
            plan.confirm(),
            call.visitor().readOnly() ? "This console is read-only" : plan.blocked(),
            ApiJson.toMap(plan.review())));
  }

  private synchronized String keep(Kept plan) {
    byte[] bytes = new byte[ID_BYTES];
    random.nextBytes(bytes);
    String id = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    plans.put(id, plan);
    return id;
  }

  /// Takes the plan away, so that it is done once. One that is not confirmed stays.
  private synchronized Kept take(String id, Visitor visitor, String confirmed, List<String> accept)
      throws CallFailure {
    Kept kept = plans.get(id);
    if (kept != null) {
      CallTrace.onChange(kept.kind);
    }
    visitor.requireChanges();
    if (kept == null
        || !kept.principal.equals(visitor.principal())
        || System.nanoTime() - kept.nanos > KEPT_NANOS) {
      throw new CallFailure(
          409, "This plan has expired or was already applied. Review the change again");
    }
    if (kept.plan.blocked() != null) {
      throw new CallFailure(409, kept.plan.blocked());
    }
    if (kept.plan.confirm() != null && !kept.plan.confirm().equals(confirmed)) {
      throw new CallFailure(409, "Type the name to confirm it");
    }
    try {
      kept.plan.review().requireAccepted(accept);
    } catch (ApiException e) {
      throw new CallFailure(409, String.valueOf(e.getMessage()));
    }
    plans.remove(id);
    return kept;
  }

  private void carryOut(Call call) throws CallFailure, IOException, InterruptedException {

    JsonNode body = call.body();
    Kept plan =
        take(
            body.path("plan").asText(),
            call.visitor(),
            body.path("confirm").asText(),
            body.path("accept").valueStream().map(JsonNode::asText).toList());
    Growing answer = new Growing(call);
    Plan.Done done =
        plan.work()
            .run((now, total) ->
                answer.lines().line(Map.of("progress", Map.of("done", now, "total", total))));
    answer.lines().line(done);
  }

  /// Begins with the first line, so that what fails before has a status of its own.
  private static final class Growing {
    private final Call call;
    private Call.@Nullable Lines lines;

    Growing(Call call) {
      this.call = call;
    }

    Call.Lines lines() throws IOException {
      Call.Lines begun = lines;
      if (begun == null) {
        begun = call.stream();
        lines = begun;
      }
      return begun;
    }
  }
}
