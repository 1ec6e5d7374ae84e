package io.millrace.admin.health;

import io.millrace.admin.health.QuorumView.Member;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds the states in which the quorum tolerates fewer failures than its controllers suggest.
final class QuorumHealth {
  /// A voter fetches about twice a second.
  static final long SILENT_MS = 6_000;

  private final QuorumView quorum;
  private final Map<Integer, String> observerControllers;
  private final List<Member> replaced;
  private final List<Member> silent;
  private final List<Member> lagging;

  QuorumHealth(QuorumStatus.Active status) {
    quorum = status.view();
    observerControllers = status.observers().endpoints();
    List<Member> followers =
        quorum.voters().stream().filter(it -> it.id() != quorum.leader()).toList();
    replaced = followers.stream().filter(it -> quorum.hasLostDirectory(it.id())).toList();
    List<Member> others = followers.stream().filter(it -> !replaced.contains(it)).toList();
    silent = others.stream().filter(it -> !isRecent(it.lastFetchMs())).toList();
    lagging = others.stream().filter(it -> !silent.contains(it) && isLagging(it)).toList();
  }

  void addTo(List<Problem> found) {
    replaced.forEach(voter -> found.add(replaced(voter)));
    if (!silent.isEmpty()) {
      found.add(silent());
    }
    lagging.forEach(voter -> found.add(lagging(voter)));
    List<Integer> observers =
        observerControllers.keySet().stream()
            .filter(id -> quorum.voters().stream().noneMatch(voter -> voter.id() == id))
            .filter(id ->
                quorum.observers().stream()
                    .anyMatch(it -> it.id() == id && isRecent(it.lastFetchMs())))
            .sorted()
            .toList();
    observers.forEach(id -> found.add(observer(id, observers.size())));
  }

  private boolean isRecent(long timeMs) {
    long ageMs = quorum.ageMs(timeMs);
    return ageMs >= 0 && ageMs <= SILENT_MS;
  }

  /// Directly after an election, no voter has caught up in the new epoch.
  private boolean isLagging(Member voter) {
    return voter.lastCaughtUpMs() < 0
        ? voter.lag() > StopCheck.MAX_VOTER_LAG
        : voter.lag() > 0 && !isRecent(voter.lastCaughtUpMs());
  }

  private Problem replaced(Member voter) {
    return Problem.of(
            ProblemKind.VOTER_REPLACED,
            "controller %s has a new metadata directory and cannot vote: the voter is its former directory %s%s"
                .formatted(voter.id(), voter.directory(), consequence()),
            "replace the voter: millrace quorum remove %s && %s"
                .formatted(voter.id(), addCommand(voter.id())))
        .at(List.of(voter.id()));
  }

  private Problem silent() {
    String names =
        silent.stream()
            .map(voter -> voter.id() + duration(voter.lastFetchMs()))
            .collect(Collectors.joining(", "));
    return Problem.of(
            ProblemKind.VOTER_SILENT,
            "the quorum has no contact with "
                + (silent.size() == 1 ? "voter " : "voters ")
                + names
                + consequence(),
            quorum.isDynamic()
                ? "start it; if its disk is lost: millrace quorum remove ID, then add it again"
                : "start it; if its disk is lost, start it on an empty one with the same node id and cluster id")
        .at(silent.stream().map(Member::id).toList());
  }

  private Problem lagging(Member voter) {
    return Problem.of(
            ProblemKind.VOTER_LAGGING,
            "voter %s is %s behind%s%s"
                .formatted(
                    voter.id(),
                    Counts.of(voter.lag(), "metadata record"),
                    duration(voter.lastCaughtUpMs()),
                    consequence()),
            "wait until it has caught up; if the lag stays, check its metadata disk and its network")
        .at(List.of(voter.id()));
  }

  /// A spare controller is no fault if its vote would not let the quorum tolerate more failures.
  private Problem observer(int id, int observers) {
    int voters = quorum.voters().size();
    return Problem.of(
            tolerated(voters + observers) > tolerated(voters)
                ? ProblemKind.VOTER_MISSING
                : ProblemKind.CONTROLLER_OBSERVER,
            "controller %s is only an observer: the quorum has %s and tolerates %s"
                .formatted(id, Counts.of(voters, "voter"), Counts.of(tolerated(voters), "failure")),
            "remove its controller role, or make it a voter: " + addCommand(id))
        .at(List.of(id));
  }

  private String addCommand(int id) {
    return "millrace quorum add %s --endpoint %s"
        .formatted(id, ShellWords.word(observerControllers.getOrDefault(id, "HOST:PORT")));
  }

  private String duration(long sinceMs) {
    long ageMs = quorum.ageMs(sinceMs);
    return ageMs < 0 ? "" : " for " + Durations.rounded(ageMs);
  }

  private String consequence() {
    return replaced.size() + silent.size() + lagging.size() < tolerated(quorum.voters().size())
        ? ""
        : "; if one more fails, there is no active controller";
  }

  private static int tolerated(int voters) {
    return (voters - 1) / 2;
  }
}
