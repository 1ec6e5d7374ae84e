package io.millrace.linking.operation;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkPlan.Assessment;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.Transitions.Transition;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a [LinkPlan].
final class Draft {
  private final LinkHost host;
  private final Link link;
  private final LedgerEntry last;
  private final List<String> topics;
  private final List<String> steps = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private LedgerEntry next;
  private Review review = Review.SAFE;
  private @Nullable Assessment assessment;

  Draft(LinkHost host, Link link) {
    this(host, link, host.ledger(link).last(), List.copyOf(link.topics(host.image()).keySet()));
  }

  Draft(LinkHost host, Link link, LedgerEntry last, List<String> topics) {
    this.host = host;
    this.link = link;
    this.last = last;
    this.next = last;
    this.topics = topics;
  }

  /// @throws InvalidRequestException if the command is refused
  Draft decide(LinkEvent command, List<String> accepted) {
    Transition transition = host.decide(link, last, command, accepted);
    next = transition.next();
    add(transition.review());
    return this;
  }

  LedgerEntry next() {
    return next;
  }

  boolean changesState() {
    return next.state() != last.state();
  }

  boolean recordsDecision() {
    return next.decision() > last.decision();
  }

  void step(String... more) {
    steps.addAll(List.of(more));
  }

  void warn(List<String> more) {
    warnings.addAll(more);
  }

  void add(Review more) {
    review = review.and(more);
  }

  void risk(Risk.Kind kind, String detail) {
    add(Review.of(Risk.of(kind, "link " + link.name(), detail)));
  }

  void assess(Assessment result) {
    assessment = result;
  }

  LinkPlan plan() {
    return build(next.state());
  }

  LinkPlan deletion() {
    return build(null);
  }

  private LinkPlan build(@Nullable LinkState to) {
    return new LinkPlan(
        link.spec(),
        link.remoteClusterId(),
        link.remoteSupportsLinks(),
        last.sequence() == 0 ? null : link.state(),
        to,
        link.epoch(),
        topics,
        steps,
        warnings,
        review,
        next.equals(last) ? null : next,
        assessment);
  }
}
