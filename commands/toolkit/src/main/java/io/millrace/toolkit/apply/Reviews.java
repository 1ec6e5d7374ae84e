package io.millrace.toolkit.apply;

import static java.util.Objects.requireNonNullElse;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.LinkRules;
import io.millrace.admin.change.Resources;
import io.millrace.admin.change.ReviewClient;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem.Setting;
import io.millrace.admin.recovery.BackupItem.Topic;
import io.millrace.admin.recovery.ItemState;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.apply.Step.Action;
import io.millrace.toolkit.manifest.Manifest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/// Has the broker review the steps of a plan, as it does for the other commands. Beyond the
/// broker's rules, a loss needs consent if no file states it, or if the trash cannot undo it.
record Reviews(Manifest manifest, ClusterView view, ReviewClient client) {
  private static final int BATCH = 50;

  void addTo(Plan plan) {
    Map<String, Configure> groups = new HashMap<>();
    List<Map.Entry<Change, Step>> all = new ArrayList<>();
    for (Step step : plan.steps) {
      if (step.item() instanceof Topic topic) {
        changes(step, topic).forEach(it -> all.add(Map.entry(it, step)));
      } else if (step.item() instanceof Setting setting && step.action() != Action.KEEP) {
        // The settings of a group may be valid only together.
        var first =
            new Configure(Resources.group(setting.resource()), new TreeMap<>(), new ArrayList<>());
        Configure change = requireNonNullElse(groups.putIfAbsent(setting.resource(), first), first);
        if (change.set().isEmpty() && change.unset().isEmpty()) {
          all.add(Map.entry(change, step));
        }
        if (step.action() == Action.DELETE) {
          change.unset().add(setting.key());
        } else {
          change.set().put(setting.key(), setting.value());
        }
      }
    }
    Set<Step> mirrors = new HashSet<>();
    Iterator<Review> reviews =
        all.stream()
            .map(Map.Entry::getKey)
            .gather(Gatherers.windowFixed(BATCH))
            .flatMap(batch -> client.reviewAll(batch).stream())
            .iterator();
    for (var entry : all) {
      Step step = entry.getValue();
      Review review = reviews.next();
      if (!client.hasTimedOut()) {
        Deadline.current().renew();
      }
      if (LinkRules.deletesMirror(review)) {
        mirrors.add(step);
      } else if (step.action() != Action.KEEP) {
        plan.changes.put(entry.getKey(), step.item());
        review.refusals().forEach(it -> plan.refusals.add(manifest.locate(step.item(), it)));
        for (Risk risk : review.risks()) {
          plan.risks.add(needsConsent(entry.getKey(), risk) ? risk.requiringConsent() : risk);
        }
      }
    }
    if (plan.steps.removeIf(mirrors::contains)) {
      plan.notes.add("left alone as mirrors: " + Counts.of(mirrors.size(), "topic"));
    }
  }

  /// A caller that cannot see the links learns only from a review that a topic is a mirror.
  private List<Change> changes(Step step, Topic topic) {
    List<Change> changes = new ArrayList<>();
    if (step.action() == Action.DELETE || (step.action() == Action.KEEP && view.links == null)) {
      changes.add(new Change.DeleteTopic(topic.name()));
    } else if (step.before() instanceof Topic before) {
      Map<String, String> set = ItemState.differences(topic.settings(), before.settings());
      List<String> unset =
          before.settings().keySet().stream()
              .filter(it -> !topic.settings().containsKey(it))
              .toList();
      if (!set.isEmpty() || !unset.isEmpty()) {
        changes.add(new Configure(Resources.topic(topic.name()), set, unset));
      }
      if (topic.partitions() > before.partitions()) {
        changes.add(new Change.AddPartitions(topic.name(), topic.partitions()));
      }
    }
    return changes;
  }

  private static boolean needsConsent(Change change, Risk risk) {
    boolean losesRecords = risk.kind() == Risk.Kind.LOSES_RECORDS;
    boolean unknown = risk.kind() == Risk.Kind.UNKNOWN;
    return change instanceof Change.DeleteTopic
        ? unknown || (losesRecords && risk.undo() == null)
        : change instanceof Configure it && !it.unset().isEmpty() && (losesRecords || unknown);
  }
}
