package io.millrace.admin.change;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.link.CopiedSettings;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.plan.Risk.Kind;
import io.millrace.admin.text.Counts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/// The rules for mirrors, their sources, and side topics. The mirrors of a deleted link count too,
/// since a new link can adopt them.
public final class LinkRules implements Rules {
  private static final String MIRROR = "This is a mirror of link ";

  /// Whether this is the review of a mirror's deletion.
  public static boolean deletesMirror(Review review) {
    return review.risks().stream().anyMatch(risk -> risk.detail().startsWith(MIRROR));
  }

  @Override
  public Review review(Change change, Facts facts, Usage usage) {
    if (change instanceof ResetOffsets reset) {
      return reset(reset, facts);
    }
    if (change.resource().type() != ConfigResource.Type.TOPIC) {
      return Review.SAFE;
    }
    String topic = change.resource().name();
    Facts.LinkRole role = facts.linkRole(topic);
    if (role != null && role.mirror()) {
      return mirror(change, role, facts);
    }
    if (!SettingRules.removesRecords(change, facts)) {
      return Review.SAFE;
    }
    long diverged = facts.divergedRecords(topic);
    if (diverged > 0) {
      return Review.of(
          change.risk(
              Kind.LOSES_RECORDS,
              "This side topic may have the only copy of "
                  + Counts.of(diverged, "record")
                  + " that a failover removed. See millrace link report."));
    }
    if (role == null) {
      return Review.SAFE;
    }
    return Review.of(
        change.risk(
            Kind.LOSES_RECORDS,
            "A mirror by link "
                + role.link()
                + ", if that link still exists,"
                + (change instanceof DeleteTopic
                    ? " stops, and keeps only the records that it has copied."
                    : " loses the same records.")));
  }

  private static Review mirror(Change change, Facts.LinkRole role, Facts facts) {
    if (change instanceof DeleteTopic) {
      return Review.of(
          change.risk(
              Kind.LOSES_RECORDS,
              MIRROR
                  + role.link()
                  + ". A failover lacks its records. Unless the source has created the topic again, only a new link copies them."));
    }
    return sourceAction(change, role, facts)
        .map(action ->
            Review.refused(
                "Topic %s is a mirror of link %s. %s at the source, or make the topic writable first."
                    .formatted(change.resource().name(), role.link(), action)))
        .orElse(Review.SAFE);
  }

  /// The part of a change that only the source may make.
  private static Optional<String> sourceAction(Change change, Facts.LinkRole role, Facts facts) {
    if (change instanceof Configure settings) {
      Map<String, String> current = facts.overrides(settings.resource());
      return Stream.concat(settings.set().keySet().stream(), settings.unset().stream())
          .filter(key -> !Objects.equals(current.get(key), settings.set().get(key)))
          .filter(key -> CopiedSettings.includes(key, role.excludedSettings()))
          .min(Comparator.naturalOrder())
          .map(key -> "Change " + RequestParser.quote(key));
    }
    if (change instanceof Trim) {
      return Optional.of("Delete records");
    }
    return change instanceof AddPartitions ? Optional.of("Add partitions") : Optional.empty();
  }

  private static Review reset(ResetOffsets change, Facts facts) {
    List<Risk> risks = new ArrayList<>();
    for (String topic : change.topics()) {
      if (facts.linkRole(topic) instanceof Facts.LinkRole role && role.mirror()) {
        risks.add(
            change.risk(
                Kind.SKIPS_RECORDS,
                "Topic %s is a mirror of link %s, so the offsets here will differ from the source's. If the group consumes at the source, reset it there."
                    .formatted(topic, role.link())));
      }
    }
    return Review.of(risks);
  }
}
