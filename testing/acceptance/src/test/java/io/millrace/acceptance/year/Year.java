package io.millrace.acceptance.year;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// One seed's run. It continues after a finding as long as the cluster becomes healthy again.
final class Year {
  private static final int LENGTH = Integer.getInteger("year.length", 10);

  /// Replaces all drawn operations.
  private static final List<Operation> GIVEN =
      Stream.of(System.getProperty("year.operations", "").split(","))
          .filter(it -> !it.isEmpty())
          .map(it -> Operation.valueOf(it.toUpperCase(Locale.ROOT)))
          .toList();

  /// In the order in which they ran.
  final List<Operation> operations = new ArrayList<>();

  private final long seed;
  private final SplittableRandom random;
  private final List<String> findings = new ArrayList<>();

  private interface Step {
    void run() throws IOException;
  }

  Year(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
  }

  /// Keeps the nodes' logs only if it fails.
  void run() throws IOException {
    Shape shape = Shape.draw(random, System.getProperty("year.shape", ""));
    Path directory = Suite.target().resolve("year/seed-" + seed);
    Suite.delete(directory);
    try (var site = new Site(shape, Files.createDirectories(directory), random.split())) {
      site.log("seed %s: %s", seed, shape);
      if (attempt(site, () -> Setup.install(site))) {
        operate(site);
      }
    }
    assertThat(findings)
        .as("the findings of -Pyear -Dyear.seeds=%s, with logs in %s", seed, directory)
        .isEmpty();
    Suite.delete(directory);
  }

  private void operate(Site site) {
    var audit = new Audit(site.shape);
    List<Operation> first = new ArrayList<>(GIVEN);
    if (GIVEN.isEmpty()) {
      first.addAll(List.of(Operation.RESTART, Operation.CRASH));
      if (site.shape.previousRelease()) {
        first.add(Operation.UPGRADE);
      }
    }
    int length = GIVEN.isEmpty() ? first.size() + LENGTH : first.size();
    boolean healthy = attempt(site, () -> Audit.checkApplications(site));
    for (int i = 0; i < length && healthy; i++) {
      site.random = random.split();
      Operation operation = i < first.size() ? first.get(i) : draw(site, i == length - 1);
      operations.add(operation);
      site.log("=== %s. %s", operations.size(), operation);
      boolean done =
          attempt(
              site,
              () -> {
                if (site.random.nextInt(4) == 0) {
                  site.applications.finish();
                }
                site.applications.start();
                site.applications.awaitWrites();
                operation.run(site);
              });
      if (!done) {
        attempt(site, () -> site.clusters().forEach(Cluster::resume));
      }
      healthy = audit(site, audit, i == length - 1);
    }
    if (healthy && site.shape.tiered()) {
      attempt(site, () -> Audit.checkStoreFreed(site));
    }
  }

  /// Each year has a power cut, if the disks allow it.
  private Operation draw(Site site, boolean last) {
    Operation cut = Operation.POWER_CUT;
    return last && cut.isPossible(site) && !operations.contains(cut) ? cut : Operation.draw(site);
  }

  /// @return whether the run can continue
  private boolean audit(Site site, Audit audit, boolean last) {
    site.log("audit");
    attempt(
        site,
        () -> {
          for (Host host : site.hosts().toList()) {
            assertThat(host.hasCrashed()).as(() -> host + " has exited").isFalse();
          }
        });
    if (!attempt(site, site.primary::awaitHealthy)
        || !attempt(site, () -> Audit.checkApplications(site))) {
      return false;
    }
    // Reading the archive takes seconds.
    var others = site.otherTopics.stream().filter(it -> last || !it.equals(Setup.ARCHIVE)).toList();
    attempt(site, () -> Audit.compare(site, others));
    var complete = Stream.concat(Applications.NOT_COMPACTED.stream(), others.stream()).toList();
    attempt(site, () -> Replicas.checkRecords(site, complete));
    attempt(site, () -> Credentials.checkWithdrawn(site));
    for (Cluster cluster : site.clusters()) {
      attempt(site, () -> audit.checkHealth(cluster));
      attempt(site, () -> Replicas.checkFreed(cluster));
    }
    return true;
  }

  /// Records the step's failure, and the ledger's violations.
  ///
  /// @return whether the step has completed
  private boolean attempt(Site site, Step step) {
    try {
      step.run();
      return true;
    } catch (TestAbortedException e) {
      throw e;
    } catch (IOException | RuntimeException | AssertionError e) {
      String place =
          Stream.of(e.getStackTrace())
              .filter(it -> it.getClassName().startsWith(Year.class.getPackageName()))
              .limit(4)
              .map(it -> it.getFileName() + ":" + it.getLineNumber())
              .collect(joining(", "));
      report(site, e + (e.getCause() == null ? "" : ", after " + e.getCause()) + " at " + place);
      return false;
    } finally {
      site.ledger.takeViolations().forEach(it -> report(site, it));
    }
  }

  private void report(Site site, String finding) {
    String step = operations.isEmpty() ? "setup" : operations.size() + ". " + operations.getLast();
    findings.add(step + ": " + finding);
    site.log("FINDING %s", findings.getLast());
  }
}
