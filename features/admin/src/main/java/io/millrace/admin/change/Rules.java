package io.millrace.admin.change;

import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/// The refusals and risks that one part of the broker sees in a change.
///
/// A change that passes with [Usage#UNKNOWN] must pass with any usage. Brokers rely on that to
/// apply most changes without a request to other brokers.
@FunctionalInterface
public interface Rules {

  Review review(Change change, Facts facts, Usage usage);

  /// The whole review: the core's rules, those of the features, and `change.consent.required`.
  static Rules with(List<Rules> features) {
    return (change, facts, usage) -> {
      ConfigResource resource = change.resource();
      // The controller may have created an internal topic that this node has not replayed yet.
      boolean expandsInternalTopic =
          change instanceof AddPartitions && Topic.isInternal(resource.name());
      if (resource.type() == ConfigResource.Type.TOPIC
          && !expandsInternalTopic
          && facts.partitions(resource.name()).isEmpty()) {
        return Review.SAFE;
      }
      Review review = core(change, facts, usage);
      for (Rules feature : features) {
        review = review.and(feature.review(change, facts, usage));
      }
      if (!review.refusals().isEmpty() && change instanceof Trim) {
        return new Review(review.refusals(), List.of());
      }
      return !review.risks().isEmpty() && isProtected(change, facts, usage)
          ? new Review(
              review.refusals(), review.risks().stream().map(Risk::requiringConsent).toList())
          : review;
    };
  }

  private static Review core(Change change, Facts facts, Usage usage) {
    return switch (change) {
      case DeleteTopic deletion -> RecordRules.delete(deletion, facts, usage);
      case Trim trim -> RecordRules.trim(trim, facts, usage);
      case Configure settings -> SettingRules.review(settings, facts, usage);
      case Change.OfGroup offsets -> OffsetRules.review(offsets, facts, usage);
      case ElectUnclean election -> ReplicaRules.elect(election, facts, usage);
      case Reassign reassignment -> ReplicaRules.reassign(reassignment, facts);
      case RemoveBroker removal -> ReplicaRules.remove(removal, facts);
      case AddPartitions growth -> RecordRules.addPartitions(growth, facts);
      case SetFeature(String feature, short level) ->
          level < facts.featureLevel(feature)
              ? Review.of(
                  change.risk(
                      Kind.WEAKENS_GUARANTEE,
                      "Disables the functions of " + feature + " above level " + level + "."))
              : Review.SAFE;
    };
  }

  /// Decided by the settings before the change, so disabling the protection requires consent too.
  private static boolean isProtected(Change change, Facts facts, Usage usage) {
    ConfigResource resource = change.resource();
    if (change instanceof AddPartitions) {
      // It removes no data, and existing scripts expand protected topics without consent.
      return false;
    }
    if (change instanceof Trim trim && RecordRules.isRoutine(trim)) {
      return AddedTopicSettings.requiresConsent(facts.overrides(resource));
    }
    if (resource.type() == ConfigResource.Type.TOPIC) {
      return facts.requiresConsent(resource);
    }
    return facts.requiresConsent(Resources.CLUSTER)
        || (change instanceof Change.OfGroup offsets
            && OffsetRules.topics(offsets, facts, usage).stream()
                .map(Resources::topic)
                .anyMatch(facts::requiresConsent));
  }
}
