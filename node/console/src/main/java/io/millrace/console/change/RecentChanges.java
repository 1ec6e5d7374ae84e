package io.millrace.console.change;

import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.console.call.Coverage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The newest change events of all nodes, and the changes that they describe. Not thread-safe.
///
/// A change through the console or the management API can have two kinds of events: one of the
/// user's call, and one for each Kafka request that applies it. They become one change, with the
/// user of the call and the details of the requests. A request without such a call stays a change
/// of its own, so no client id can hide one.
final class RecentChanges {
  private static final int MAX_EVENTS = 5_000;
  private static final long MAX_CALL_MS = 30_000;
  private static final long MAX_CLOCK_SKEW_MS = 2_000;
  private static final Pattern NODE_CLIENT =
      Pattern.compile("(console|management|forwarding)-\\d+( .*)?");

  /// The audit topic may have an event twice, and nodes may share a file.
  private final Set<ChangeEvent> events = new LinkedHashSet<>();

  private boolean truncated;

  void add(String line) {
    if (ChangeEvent.of(line) instanceof ChangeEvent event
        && events.add(event)
        && events.size() > 2 * MAX_EVENTS) {
      List<ChangeEvent> newest = byTime().subList(events.size() - MAX_EVENTS, events.size());
      events.clear();
      events.addAll(newest);
      truncated = true;
    }
  }

  void onTruncated() {
    truncated = true;
  }

  Coverage coverage() {
    return Coverage.cut("Older changes are only in the audit log.").when(truncated);
  }

  private List<ChangeEvent> byTime() {
    return events.stream().sorted(Comparator.comparingLong(ChangeEvent::at)).toList();
  }

  List<Change> newestFirst() {
    List<ChangeEvent> all = byTime();
    List<ChangeEvent> calls = all.stream().filter(RecentChanges::isCall).toList();
    Map<ChangeEvent, ChangeEvent> details = new HashMap<>();
    List<ChangeEvent> kept = new ArrayList<>();
    for (ChangeEvent event : all.reversed()) {
      ChangeEvent call =
          NODE_CLIENT.matcher(event.client()).matches()
              ? relayingCall(event, calls)
              : localCall(event, calls);
      boolean relayed = call != null && NODE_CLIENT.matcher(event.client()).matches();
      if (call == null || (details.putIfAbsent(call, event) != null && !relayed)) {
        add(event, kept);
      }
    }
    return kept.stream().map(it -> Change.of(it, details.getOrDefault(it, it))).toList();
  }

  /// A client sends one trim as a request to each leader.
  private static void add(ChangeEvent event, List<ChangeEvent> newestFirst) {
    for (int i = newestFirst.size() - 1;
        event.isTrim() && i >= 0 && newestFirst.get(i).at() - event.at() <= MAX_CLOCK_SKEW_MS;
        i--) {
      if (newestFirst.get(i).withTrim(event) instanceof ChangeEvent both) {
        newestFirst.set(i, both);
        return;
      }
    }
    newestFirst.add(event);
  }

  private static boolean isCall(ChangeEvent event) {
    return !event.id().isEmpty() || event.listener().equals("CONSOLE");
  }

  /// The call for which a node has sent this request with its own credentials.
  private static @Nullable ChangeEvent relayingCall(ChangeEvent request, List<ChangeEvent> calls) {
    return nearest(
        request,
        calls,
        MAX_CLOCK_SKEW_MS,
        call ->
            request.client().split("[- ]", -1)[1].equals(String.valueOf(call.node()))
                && (!call.id().isEmpty()
                    || call.request().equals(request.request())
                    || request.request().contains("Share")));
  }

  /// The management call for which its node has handled this request as the user.
  private static @Nullable ChangeEvent localCall(ChangeEvent request, List<ChangeEvent> calls) {
    return !request.id().isEmpty()
        ? null
        : nearest(
            request,
            calls,
            0,
            call ->
                appliesAsUser(call, request)
                    && call.node() == request.node()
                    && call.user().equals(request.user())
                    && call.listener().equals(request.listener()));
  }

  private static boolean appliesAsUser(ChangeEvent call, ChangeEvent request) {
    return call.request().equals(ChangePlan.OPERATION.path())
        || (call.request().equals(ReplicaPlan.OPERATION.path())
            && request.request().equals("AlterPartitionReassignments"));
  }

  /// A call is recorded after its requests, although the clocks of two nodes may say otherwise.
  private static @Nullable ChangeEvent nearest(
      ChangeEvent request, List<ChangeEvent> calls, long skewMs, Predicate<ChangeEvent> matches) {
    ChangeEvent earlier = null;
    for (ChangeEvent call : calls) {
      long delayMs = call.at() - request.at();
      if (delayMs >= -skewMs
          && delayMs <= MAX_CALL_MS
          && !call.equals(request)
          && haveSameTarget(call, request)
          && matches.test(call)) {
        if (delayMs >= 0) {
          return call;
        }
        earlier = call;
      }
    }
    return earlier;
  }

  /// The management API names the cluster for brokers and features, as its ACLs do.
  private static boolean haveSameTarget(ChangeEvent call, ChangeEvent request) {
    return call.resource().equals("CLUSTER")
        ? request.resource().equals("BROKER") || request.resource().equals("CLUSTER")
        : call.resource().equals(request.resource()) && call.name().equals(request.name());
  }
}
