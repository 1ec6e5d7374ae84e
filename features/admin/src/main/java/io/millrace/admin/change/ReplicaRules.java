package io.millrace.admin.change;

import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.text.Counts;
import io.millrace.admin.trash.UndoReference.Part;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The rules for elections and the placement of replicas.
final class ReplicaRules {
  private ReplicaRules() {}

  static Review elect(ElectUnclean change, Facts facts, Usage usage) {
    Map<Integer, Facts.Placement> partitions = facts.partitions(change.topic());
    List<Integer> offline =
        change.partitions().stream()
            .filter(index -> partitions.get(index) instanceof Facts.Placement it && !it.hasLeader())
            .distinct()
            .sorted()
            .toList();
    return offline.isEmpty()
        ? Review.SAFE
        : Review.of(
            Undo.ofRecords(
                change.risk(
                    Kind.LOSES_RECORDS,
                    "Partitions "
                        + offline
                        + " lose the committed records that their new leader lacks. Only a replica that returns still has them."),
                change.resource(),
                Part.TAIL,
                facts,
                usage));
  }

  static Review reassign(Reassign change, Facts facts) {
    Map<Integer, Facts.Placement> partitions = facts.partitions(change.topic());
    long minInSync =
        SettingChange.number(
                facts.setting(change.resource(), TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG))
            .orElse(1);
    Map<String, List<Integer>> byEffect = new TreeMap<>();
    change
        .replicas()
        .forEach((index, target) -> {
          if (partitions.get(index) instanceof Facts.Placement current
              && effect(current.replicas(), target, minInSync, facts) instanceof String effect) {
            byEffect.computeIfAbsent(effect, _ -> new ArrayList<>()).add(index);
          }
        });
    return Review.of(
        byEffect.entrySet().stream()
            .map(it ->
                change.risk(
                    Kind.WEAKENS_GUARANTEE, "Partitions " + it.getValue() + " " + it.getKey()))
            .toList());
  }

  private static @Nullable String effect(
      List<Integer> current, List<Integer> target, long minInSync, Facts facts) {
    if (target.size() < current.size()) {
      return target.size() < minInSync
          ? "get fewer replicas than min.insync.replicas, so acks=all is acknowledged with fewer than "
              + minInSync
              + " copies."
          : target.size() == minInSync
              ? "get fewer replicas, and acks=all fails while any one of them is down. Keep more replicas than min.insync.replicas."
              : "get fewer replicas.";
    }
    Collection<Long> before = replicasPerRegion(current, facts);
    Collection<Long> after = replicasPerRegion(target, facts);
    if (after.size() < before.size()) {
      return "span fewer regions or racks.";
    }
    return before.size() > 1
            && Collections.max(before) < minInSync
            && Collections.max(after) >= minInSync
        ? "get min.insync.replicas replicas in one region or rack, whose loss can leave no eligible leader."
        : null;
  }

  private static Collection<Long> replicasPerRegion(List<Integer> replicas, Facts facts) {
    return replicas.stream()
        .flatMap(id -> Stream.ofNullable(facts.region(id)))
        .collect(Collectors.groupingBy(region -> region, Collectors.counting()))
        .values();
  }

  static Review remove(RemoveBroker change, Facts facts) {
    List<String> affected =
        facts.topics().stream()
            .filter(topic ->
                facts.partitions(topic).values().stream()
                    .anyMatch(it -> it.replicas().contains(change.id())))
            .toList();
    if (affected.isEmpty()) {
      return Review.SAFE;
    }
    Risk risk =
        change.risk(
            Kind.WEAKENS_GUARANTEE,
            "The broker still has replicas of "
                + Counts.of(affected.size(), "topic")
                + ". Move them first: millrace broker drain "
                + change.id()
                + " --execute.");
    return Review.of(
        affected.stream().map(Resources::topic).anyMatch(facts::requiresConsent)
            ? risk.requiringConsent()
            : risk);
  }
}
