import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Ends `mvn verify` with the tests that ran in this build, and the commands for the others.
///
/// Arguments: the root of the checkout, the build's start time, and whether the build has skipped
/// the acceptance tests.
final class TestSummary {
  private static final String REPORT = "glob:**/target/surefire-reports/TEST-*.xml";
  private static final Pattern FLAKY =
      Pattern.compile("<testcase name=\"([^\"]*)\" classname=\"([^\"]*)\"[^>]*>\\s*<flaky");

  private record Counts(long tests, long failed, long skipped) {
    static Counts of(String report) {
      return new Counts(
          count(report, "<testcase "),
          count(report, "<(failure|error)\\b"),
          count(report, "<skipped"));
    }

    private static long count(String report, String regex) {
      return Pattern.compile("(?m)^ *" + regex).matcher(report).results().count();
    }

    Counts plus(Counts other) {
      return new Counts(tests + other.tests, failed + other.failed, skipped + other.skipped);
    }

    @Override
    public String toString() {
      return "%d passed, %d failed, %d skipped"
          .formatted(tests - failed - skipped, failed, skipped);
    }
  }

  private TestSummary() {}

  public static void main(String[] args) throws IOException {
    Path root = Path.of(args[0]).toRealPath();
    Map<String, Counts> byFolder = new TreeMap<>();
    List<String> flaky = new ArrayList<>();
    for (Path file : reports(root, Instant.parse(args[1]))) {
      String report = Files.readString(file);
      byFolder.merge(root.relativize(file).getName(0).toString(), Counts.of(report), Counts::plus);
      FLAKY.matcher(report).results().forEach(it -> flaky.add(it.group(2) + "#" + it.group(1)));
    }
    IO.println("\nTests of this build");
    byFolder.forEach((folder, counts) -> IO.println("  %-10s %s".formatted(folder, counts)));
    IO.println("Total: " + byFolder.values().stream().reduce(new Counts(0, 0, 0), Counts::plus));
    flaky.forEach(test -> IO.println("FLAKY, passed only when repeated: " + test));
    if (Boolean.parseBoolean(args[2])) {
      IO.println(
          """

          Further tests
            .ci/check                            lint, scenes, other clients and tools; installs them on Debian
            .ci/run                              that check, and one slice of all other tests
            mvn verify -Dacceptance=true -Plong  all tests, if those programs are installed
            ./millrace sim --minutes 10          new simulation seeds
          """);
    }
  }

  private static List<Path> reports(Path root, Instant buildStart) throws IOException {
    try (Stream<Path> files = Files.walk(root, 5)) {
      return files
          .filter(root.getFileSystem().getPathMatcher(REPORT)::matches)
          .filter(file -> file.toFile().lastModified() > buildStart.toEpochMilli())
          .toList();
    }
  }
}
