package io.millrace.admin.health;

import io.millrace.admin.api.ApiJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;

/// Whether everybody can write and read, and if not, why.
///
/// @param partitions how many there are
/// @param unwritable those that take no records with `acks=all`
/// @param unreadable those that give none
/// @param problems errors first
/// @param skipped checks that lacked some or all of their input
/// @param regionLoss one result per region; empty if that check did not apply
public record Diagnosis(
    int partitions,
    Set<TopicPartition> unwritable,
    Set<TopicPartition> unreadable,
    List<Problem> problems,
    List<Skipped> skipped,
    List<RegionLoss> regionLoss) {

  /// All health checks, in the order of their output.
  private static final List<BiConsumer<HealthSnapshot, Findings>> CHECKS =
      List.of(
          BrokerHealth::check,
          PartitionHealth::check,
          DiskHealth::check,
          InternalTopicHealth::check,
          MinRacksHealth::check,
          ZoneHealth::check,
          RegionHealth::check,
          StorageHealth::check,
          Diagnosis::checkHotPartitions,
          Diagnosis::checkFeatures,
          CertificateHealth::checkClient);

  public static final Skipped HIDDEN_TOPICS =
      new Skipped("partitions", "the user may not describe all topics");

  public record Skipped(String check, String reason) {}

  /// Runs all checks.
  public static Diagnosis of(HealthSnapshot snapshot) {
    Findings findings = new Findings();
    CHECKS.forEach(check -> check.accept(snapshot, findings));
    return findings.toDiagnosis(snapshot.cluster().partitionCount());
  }

  private static void checkHotPartitions(HealthSnapshot snapshot, Findings findings) {
    findings.runOrSkip(
        "hot_partitions", snapshot.hotPartitions(), hot -> hot.forEach(findings::add));
  }

  private static void checkFeatures(HealthSnapshot snapshot, Findings findings) {
    snapshot
        .features()
        .forEach((check, result) ->
            findings.runOrSkip(
                check,
                check.equals(UnsyncedHealth.NAME) ? UnsyncedHealth.orUnsupported(result) : result,
                found -> {
                  found.problems().forEach(findings::add);
                  found.unchecked().forEach(reason -> findings.skip(check, reason));
                }));
  }

  /// Whether a broker refuses writes for want of room.
  ///
  /// @param directories of that broker
  public static boolean hasFullDisk(Map<String, LogDirDescription> directories) {
    return directories.values().stream().anyMatch(DiskHealth::isFull);
  }

  public Diagnosis withProblems(Predicate<Problem> keep) {
    return new Diagnosis(
        partitions,
        unwritable,
        unreadable,
        problems.stream().filter(keep).toList(),
        skipped,
        regionLoss);
  }

  public Diagnosis withSkipped(Skipped check) {
    List<Skipped> all = new ArrayList<>(skipped);
    all.add(check);
    return new Diagnosis(
        partitions,
        unwritable,
        unreadable,
        problems,
        all,
        regionLoss.stream().map(RegionLoss::incomplete).toList());
  }

  /// Whether everybody can write and read, and still can after the next election.
  public boolean healthy() {
    return problems.stream().noneMatch(problem -> problem.kind().isError());
  }

  /// Whether, beyond that, every broker and voter is there and every replica in sync. A disk that
  /// fills up, a wrong clock, a hot partition or a fault of old records is no reason to stop a
  /// rolling restart.
  public boolean whole() {
    return problems.stream().noneMatch(problem -> problem.kind().blocksRestart());
  }

  /// The result of `health --strict`. A skipped check might have found a problem, but those of
  /// applications never count. Nor does that of certificates on nodes of release 0.7, so that a
  /// rolling upgrade can continue.
  public boolean strictlyHealthy() {
    return healthy()
        && whole()
        && skipped.stream()
            .allMatch(it ->
                it.check.equals(ApplicationWarning.CHECK) || CertificateHealth.isUnsupported(it));
  }

  /// The verdict of `health --strict` in a line.
  public String strictVerdict() {
    if (strictlyHealthy() || !healthy()) {
      return verdict();
    }
    return whole()
        ? "NOT healthy: some checks were skipped"
        : "NOT healthy: redundancy is reduced or unknown";
  }

  /// Whether the cluster is known to survive the loss of any one region.
  public boolean survivesRegionLoss() {
    return !regionLoss.isEmpty()
        && regionLoss.stream().allMatch(it -> it.survivable().equals(RegionLoss.YES));
  }

  /// Whether a broker counts as running, but does not answer.
  public boolean hasSilentBroker() {
    return problems.stream().anyMatch(problem -> problem.kind() == ProblemKind.BROKER_SILENT);
  }

  /// The fields of the [HealthReport].
  public Map<String, Object> toJson() {
    return ApiJson.toMap(HealthReport.of(this));
  }

  /// For people: the verdict, then each problem with its remedy.
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(verdict());
    if (!regionLoss.isEmpty()) {
      lines.add(
          regionLoss.stream()
              .map(it -> it.region() + " " + it.survivable())
              .collect(Collectors.joining(", ", "can lose a region: ", "")));
    }
    problems.forEach(problem -> problem.addTo(lines));
    skipped.forEach(it -> lines.add("skipped  " + it.check + ": " + it.reason));
    return lines;
  }

  /// The verdict in a line.
  public String verdict() {
    if (unwritable.isEmpty() && unreadable.isEmpty()) {
      String all = "all " + partitions + " partitions can be written and read";
      boolean corrupt = problems.stream().anyMatch(it -> it.kind() == ProblemKind.CORRUPT_RECORDS);
      return (healthy() ? "healthy: " : "NOT healthy: ")
          + all
          + (corrupt ? ", except for corrupt records" : "")
          + (skipped.isEmpty() ? "" : "; some checks were skipped");
    }
    return "NOT healthy: of "
        + partitions
        + " partitions, "
        + unwritable.size()
        + " cannot be written and "
        + unreadable.size()
        + " cannot be read";
  }
}
