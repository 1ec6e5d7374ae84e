package io.millrace.linking.operation;

import io.millrace.admin.link.LinkPlan.Assessment;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.atomicity.Atomicity;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.SourceFacts;
import io.millrace.linking.peer.MirrorLag;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;

/// The effects of a failover, from the ledger and the reports of this cluster's brokers. The loss
/// of the unmirrored tail is the purpose of the command; only further losses require consent.
///
/// @param peerResponded whether the remote cluster has responded to the planner itself
record FailoverRisks(
    MetadataImage image,
    Link link,
    Map<TopicPartition, LinkedPartitionStatus> logs,
    LinkProgress progress,
    boolean peerResponded) {

  /// @param overdue the compacted topics that may have missed tombstones
  Assessment assess(OperationContext context, List<String> overdue) {
    var lag = MirrorLag.of(link.partitions(image), logs);
    boolean reachable =
        peerResponded
            || (link.state().fetches() && !logs.isEmpty()
                ? logs.values().stream().anyMatch(log -> log.lag() != null)
                : progress.sourceResponds());
    return new Assessment(
        reachable,
        lag.lag(),
        unmirrored().stream().mapToLong(range -> range.to() - range.from()).sum(),
        lag.totalRpoMs(progress),
        Atomicity.describe(image, link, context::sees),
        Atomicity.splitIds(image, link, context::sees),
        new Gaps(image, link)
            .mayBeRecopied(logs, overdue).stream()
                .filter(range -> context.seesTopic(range.partition().topic()))
                .toList(),
        Lease.of(image, link) instanceof Lease lease ? lease.durationMs() : null);
  }

  Review review(Assessment assessment, List<String> otherPrimaries) {
    List<Risk> risks = new ArrayList<>();
    if (!link.state().hasYielded()) {
      addLosses(risks, assessment);
    }
    if (Lease.of(image, link) == null) {
      risks.add(
          risk(
              Risk.Kind.TWO_WRITERS,
              link.controlsRemote()
                  ? "The remote cluster accepts writes until this cluster reaches it."
                  : "The source still accepts writes. Deny WRITE there after the failover."));
    }
    if (link.prefix().isEmpty()) {
      addThirdClusters(risks, otherPrimaries);
    }
    return Review.of(risks);
  }

  private void addLosses(List<Risk> risks, Assessment assessment) {
    risks.add(
        risk(
                Risk.Kind.LOSES_RECORDS,
                "Records that have not been mirrored will be missing here."
                    + (assessment.sourceReachable()
                        ? " The source is reachable: promote or reverse copies all records first."
                        : ""))
            .withRanges(unmirrored()));
    if (assessment.lag() == null) {
      risks.add(
          risk(
              Risk.Kind.UNKNOWN,
              "The records, topics and groups that the source has added since they were last copied are unknown."));
    }
    risks.addAll(ofRecopies(image, link, logs));
    for (String topic : SourceFacts.of(image, link).missingTopics()) {
      risks.add(
          Risk.of(
              Risk.Kind.LOSES_RECORDS,
              "topic " + link.prefix() + topic,
              "The source's topic " + topic + " is missing here."));
    }
    if (!assessment.atomicity().equals(LinkStatus.WHOLE_TRANSACTIONS)) {
      risks.add(
          risk(
              Risk.Kind.WEAKENS_GUARANTEE,
              "Transactions may be split, and groups may repeat their input."));
    } else if (!reachesCut()) {
      risks.add(
          risk(
              Risk.Kind.WEAKENS_GUARANTEE,
              "Some partitions are unavailable, or end below the closed cut. If that would split transactions, the failover waits unless you accept this risk."));
    }
  }

  /// The risk of ending a link while it copies partitions again.
  static List<Risk> ofRecopies(
      MetadataImage image, Link link, Map<TopicPartition, LinkedPartitionStatus> logs) {
    List<Risk.Range> recopying = new Gaps(image, link).recopying(logs);
    if (recopying.isEmpty()) {
      return List.of();
    }
    return List.of(
        Risk.of(
                Risk.Kind.LOSES_RECORDS,
                "link " + link.name(),
                recopying.size()
                    + " partition(s) are being copied again, and lack older records too. If possible, wait for the copy.")
            .withRanges(recopying)
            .requiringConsent());
  }

  private boolean reachesCut() {
    return CutStore.load(image, link.name()).partitions().entrySet().stream()
        .filter(cut -> !Topic.isInternal(cut.getKey().topic()))
        .allMatch(cut ->
            logs.get(cut.getKey()) instanceof LinkedPartitionStatus log
                && log.endOffset() >= cut.getValue().offset());
  }

  private void addThirdClusters(List<Risk> risks, List<String> primaries) {
    SourceFacts source = SourceFacts.of(image, link);
    for (String cluster : primaries) {
      risks.add(
          risk(
                  Risk.Kind.TWO_WRITERS,
                  "Cluster "
                      + cluster
                      + " is already a primary of these topics, and stays one. Link to it instead.")
              .requiringConsent());
    }
    if (primaries.isEmpty() && !link.isMesh() && !source.otherMirrors().isEmpty()) {
      risks.add(
          risk(
              Risk.Kind.TWO_WRITERS,
              "The source has other mirrors: "
                  + Preflight.abbreviate(source.otherMirrors())
                  + ". Fail over in only one cluster."));
    }
    if (source.isMirror()) {
      risks.add(
          risk(
              Risk.Kind.TWO_WRITERS,
              "The source is a mirror itself. This link cannot demote its primary."));
    }
    if (source.hasOtherLease()) {
      risks.add(
          risk(
                  Risk.Kind.TWO_WRITERS,
                  "The topics have the lease of another link, which this failover bypasses. Fail over with that link instead.")
              .requiringConsent());
    }
  }

  private List<Risk.Range> unmirrored() {
    return logs.values().stream()
        .map(log ->
            new Risk.Range(
                log.id(), log.endOffset(), Objects.requireNonNullElse(log.sourceEndOffset(), 0L)))
        .filter(range -> range.from() < range.to())
        .toList();
  }

  private Risk risk(Risk.Kind kind, String detail) {
    return Risk.of(kind, "link " + link.name(), detail);
  }
}
