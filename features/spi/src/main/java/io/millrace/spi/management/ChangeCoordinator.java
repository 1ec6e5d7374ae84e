package io.millrace.spi.management;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.plan.Consent;
import io.millrace.admin.plan.Reviewed;
import io.millrace.network.request.ErrorResponses;
import io.millrace.runtime.EventLoop;
import io.millrace.security.Caller;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Applies each change once, whichever broker a retry reaches. All changes are forwarded to the
/// unfenced broker with the lowest id, which keeps their results in memory. Confined to the
/// `management` loop.
public final class ChangeCoordinator {

  static final Operation<Forwarded, String> FORWARD =
      Operation.internal("forwarded-change", Forwarded.class, new TypeReference<>() {});

  private static final int MAX_PLANS = 4;
  private static final long REPLAN_NANOS = 200_000_000;
  private static final int MAX_REMEMBERED = 1_000;
  private static final long MAX_REMEMBERED_CHARACTERS = 8 << 20;
  private static final Pattern ID = Pattern.compile("[\\w.:-]{1,128}");

  /// Receives the outcome of each attempt to apply a change.
  @FunctionalInterface
  public interface Audit {
    void changed(Caller caller, ChangeHandler.AuditEntry entry, String id, Errors result);
  }

  /// A change with its original caller, like Kafka's Envelope.
  record Forwarded(
      String path,
      String id,
      String request,
      String principal,
      String address,
      String listener,
      @Nullable String clientId,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String certificate) {}

  private record Key(String principal, String id) {}

  private record Attempt(String pathAndRequest, CompletableFuture<String> plan) {

    long characters() {
      return (long) pathAndRequest.length()
          + (plan.isCompletedExceptionally() ? 0 : plan.getNow("").length());
    }
  }

  private final BrokerFanOut brokers;
  private final ListenerName interBroker;
  private final EventLoop loop;
  private final Audit audit;

  /// Running and successful changes, the oldest first.
  private final Map<Key, Attempt> attempts = new LinkedHashMap<>();

  public ChangeCoordinator(
      BrokerFanOut brokers, ListenerName interBroker, EventLoop loop, Audit audit) {
    this.brokers = brokers;
    this.interBroker = interBroker;
    this.loop = loop;
    this.audit = audit;
  }

  <Q> CompletionStage<String> submit(
      OperationContext context, OperationRegistry.Entry<Q, ?> entry, String id, Q request) {
    int coordinator = brokers.firstBroker();
    if (brokers.isSelf(coordinator)) {
      return applyOnce(context, entry, id, request);
    }
    Caller caller = context.caller();
    return brokers.call(
        coordinator,
        FORWARD,
        new Forwarded(
            entry.operation().path(),
            id,
            ApiJson.write(request),
            caller.principal().toString(),
            caller.address().getHostAddress().split("%", 2)[0],
            caller.listener().value(),
            caller.clientId(),
            caller.certificate()));
  }

  Caller originalCaller(Caller broker, Forwarded change) {
    if (!broker.listener().equals(interBroker)) {
      throw new ClusterAuthorizationException(
          "Changes are only forwarded on the inter-broker listener.");
    }
    String[] principal = change.principal.split(":", 2);
    if (principal.length != 2) {
      throw new InvalidRequestException("Invalid principal.");
    }
    try {
      return new Caller(
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              new KafkaPrincipal(principal[0], principal[1]),
              new ListenerName(change.listener),
              broker.protocol(),
              InetAddress.ofLiteral(change.address),
              change.clientId,
              ClientInformation.EMPTY)
          .withCertificate(change.certificate);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("Invalid address.", e);
    }
  }

  <Q, P> CompletionStage<String> applyOnce(
      OperationContext context, OperationRegistry.Entry<Q, P> entry, String id, Q request) {
    String path = entry.operation().path();
    ChangeHandler<Q, P> handler = entry.change();
    if (handler == null) {
      throw new InvalidRequestException(path + " is not a change.");
    }
    if (!ID.matcher(id).matches()) {
      throw new InvalidRequestException(
          "A change needs an 'id' of 1 to 128 letters, digits or _ . : -");
    }
    Key key = new Key(context.caller().principal().toString(), id);
    String pathAndRequest = path + ApiJson.write(request);
    Attempt attempt =
        attempts.computeIfAbsent(
            key, _ -> new Attempt(pathAndRequest, start(key, context, handler, request)));
    if (!attempt.pathAndRequest.equals(pathAndRequest)) {
      throw new DuplicateResourceException("The id '" + id + "' was used for a different change.");
    }
    return attempt.plan;
  }

  private <Q, P> CompletableFuture<String> start(
      Key key, OperationContext context, ChangeHandler<Q, P> handler, Q request) {
    CompletableFuture<P> applied = planAndApply(key, context, handler, request, MAX_PLANS);
    return applied
        .thenApplyAsync(plan -> ApiJson.write(handler.visible(context, plan)), loop)
        .whenCompleteAsync(
            (_, failure) -> {
              if (failure != null) {
                attempts.remove(key);
              }
              audit.changed(
                  context.caller(),
                  failure == null
                      ? handler.auditEntry(request, applied.resultNow())
                      : handler.auditEntry(request),
                  key.id,
                  failure == null ? Errors.NONE : Errors.forException(failure));
              evictOldest();
            },
            loop);
  }

  /// Background work may outdate a plan before it is applied. The new plan needs consent again.
  private <Q, P> CompletableFuture<P> planAndApply(
      Key key, OperationContext context, ChangeHandler<Q, P> handler, Q request, int plansLeft) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(it -> handler.plan(context, it))
        .thenApplyAsync(plan -> requireConsent(context, handler, request, plan), loop)
        .thenComposeAsync(plan -> handler.apply(context, key.id, plan).thenApply(_ -> plan), loop)
        .exceptionallyCompose(failure -> {
          if (plansLeft == 1
              || !(ErrorResponses.unwrap(failure) instanceof InvalidUpdateVersionException)) {
            return CompletableFuture.failedFuture(failure);
          }
          CompletableFuture<Q> later = new CompletableFuture<>();
          loop.schedule(REPLAN_NANOS, () -> later.complete(request));
          return later.thenComposeAsync(
              it -> planAndApply(key, context, handler, it, plansLeft - 1), loop);
        });
  }

  /// The whole plan decides. The message comes from the part that the caller may see.
  private static <Q, P> P requireConsent(
      OperationContext context, ChangeHandler<Q, P> handler, Q request, P plan) {
    if (plan instanceof Reviewed whole
        && handler.visible(context, plan) instanceof Reviewed visible) {
      List<String> accept = request instanceof Consent consent ? consent.accept() : List.of();
      visible.review().requireAccepted(accept);
      whole.review().withoutDetails().requireAccepted(accept);
    }
    return plan;
  }

  private void evictOldest() {
    long characters = attempts.values().stream().mapToLong(Attempt::characters).sum();
    Iterator<Attempt> oldest = attempts.values().iterator();
    while (oldest.hasNext()
        && (attempts.size() > MAX_REMEMBERED || characters > MAX_REMEMBERED_CHARACTERS)) {
      Attempt attempt = oldest.next();
      if (attempt.plan.isDone()) {
        characters -= attempt.characters();
        oldest.remove();
      }
    }
  }
}
