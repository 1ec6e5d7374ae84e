package io.millrace.linking.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.ledger.Transitions.Transition;
import io.millrace.runtime.Invariant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Visits every state that a few commands can reach, with any number of crashes, cuts and delayed
/// notices between them. [ClusterModel] checks each step.
class TransitionsTest {
  private record Path(@Nullable Path before, String step, int at) {
    @Override
    public String toString() {
      return before == null ? step : before + ", " + step + " " + at;
    }
  }

  @ParameterizedTest
  @CsvSource({"1,4", "2,3"})
  void theLastDecisionHoldsAndTwoWritersAreNeverSilent(int links, int commands) {
    explore(
        links,
        commands,
        true,
        model -> {
          ClusterModel settled = model.settle();
          if (!settled.isRestored()) {
            Invariant.check(settled.writers() > 0, "a cluster accepts writes");
            Invariant.check(
                settled.writers() == 1
                    || settled.ends().stream()
                        .anyMatch(end -> end.state() == LinkState.FAILED_OVER),
                "two writers are reported");
          }
        });
  }

  @Test
  void eitherClusterCanBeChosenAfterAConflict() {
    Set<ClusterModel> conflicts = new HashSet<>();
    explore(
        1,
        4,
        true,
        model -> {
          if (!model.isRestored() && model.settle().writers() == 2) {
            conflicts.add(model.settle());
          }
        });
    assertThat(conflicts)
        .isNotEmpty()
        .allSatisfy(conflict -> {
          for (int chosen = 0; chosen < 2; chosen++) {
            var ends = conflict.failover(chosen, false).settle().ends();
            assertThat(ends.get(chosen).state()).isEqualTo(LinkState.PRIMARY);
            assertThat(ends.get(chosen ^ 1).state()).isEqualTo(LinkState.MIRRORING);
          }
        });
  }

  @Test
  void plannedSwitchesNeverHaveTwoWriters() {
    explore(2, 4, false, model -> Invariant.check(model.writers() <= 1, "one cluster writes"));
  }

  @Test
  void aRestoredSourceNeedsConsentAndAReplacedOneIsRefused() {
    var mirror = ClusterModel.of(1).ends().getLast();
    var restored = new ClusterIdentity("id", "first", 1);
    Transition resumed = ClusterModel.decide(mirror, new LinkEvent.Resume(restored, List.of()));
    assertThat(resumed.review().requiredConsent()).containsExactly("loses-records");
    assertThat(resumed.next().remote()).isEqualTo(restored);
    assertThat(
            ClusterModel.decide(
                    mirror, new LinkEvent.Resume(new ClusterIdentity("id", "second", 0), List.of()))
                .review()
                .refusals())
        .hasSize(1);
  }

  private static void explore(
      int links, int commands, boolean disasters, Consumer<ClusterModel> check) {
    var queue = new ArrayDeque<>(List.of(ClusterModel.of(links)));
    Map<ClusterModel, Path> visited =
        new HashMap<>(Map.of(queue.element(), new Path(null, "create", 0)));
    while (queue.poll() instanceof ClusterModel model) {
      Path path = visited.get(model);
      try {
        check.accept(model);
        IntStream.range(0, model.ends().size())
            .forEach(at ->
                steps(
                    model,
                    at,
                    model.commands() < commands,
                    disasters,
                    (step, next) -> {
                      if (visited.putIfAbsent(next, new Path(path, step, at)) == null) {
                        queue.add(next);
                      }
                    }));
      } catch (Invariant.Violation e) {
        throw new AssertionError(e.getMessage() + ", violated after: " + path, e);
      }
    }
    assertThat(visited.size()).isGreaterThan(1_000);
  }

  private static void steps(
      ClusterModel model,
      int at,
      boolean commands,
      boolean disasters,
      BiConsumer<String, ClusterModel> next) {
    next.accept("send", model.send(at));
    next.accept("deliver", model.deliver(at));
    next.accept("complete", model.complete(at));
    next.accept("crash", model.crash(at));
    if (commands) {
      next.accept("pause", model.command(at, new LinkEvent.Pause()));
      next.accept("resume", model.command(at, new LinkEvent.Resume(null, List.of())));
      next.accept("promote", model.command(at, new LinkEvent.Promote(1L)));
      next.accept("reverse", model.command(at, new LinkEvent.Reverse(false, 1L)));
    }
    if (commands && disasters) {
      next.accept("failover", model.failover(at, false));
      next.accept("failover during a cut", model.failover(at, true));
      next.accept("restore", model.restoreSource());
    }
  }
}
