import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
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
    Map<String, Counts> byFolder = read(Path.of(args[0]).toRealPath(), Instant.parse(args[1]));
    IO.println("\nTests of this build");
    byFolder.forEach((folder, counts) -> IO.println("  %-10s %s".formatted(folder, counts)));
    IO.println("Total: " + byFolder.values().stream().reduce(new Counts(0, 0, 0), Counts::plus));
    IO.println("\nFurther tests");
    if (Boolean.parseBoolean(args[2])) {
      IO.println(
          "  .ci/run                              lint, slow tests, other clients and tools; installs them on Debian");
      IO.println(
          "  mvn verify -Dacceptance=true         the same tests, if those programs are installed");
    }
    IO.println(
        "  mvn verify -Dacceptance=true -Plong  long tests too; see testing/acceptance/README.md");
    IO.println("  ./millrace sim --minutes 10          new simulation seeds\n");
  }

  private static Map<String, Counts> read(Path root, Instant buildStart) throws IOException {
    Map<String, Counts> byFolder = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root, 5)) {
      for (Path file :
          files.filter(root.getFileSystem().getPathMatcher(REPORT)::matches).toList()) {
        if (Files.getLastModifiedTime(file).toInstant().isAfter(buildStart)) {
          String folder = root.relativize(file).getName(0).toString();
          byFolder.merge(folder, Counts.of(Files.readString(file)), Counts::plus);
        }
      }
    }
    return byFolder;
  }
}
