package io.millrace.acceptance.releases;

import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// Scripts, dashboards and configurations that were written for the latest release keep working.
@OnlyMillrace
class CommandLineTest {
  private static final String PROPERTIES = "files/node.properties";

  @Test
  void scriptsForTheLatestReleaseWork() throws IOException {
    Release release = Release.latest();
    LocalCluster node = node(release);
    node.start();
    try {
      SoftAssertions softly = new SoftAssertions();
      propertiesHaveTheirMeaning(release, node, softly);
      nothingIsGone(release, "settings.txt", Names.settings(node), softly);
      nothingIsGone(release, "metrics.txt", Names.metrics(node), softly);
      List<String> commands =
          Files.readAllLines(release.file("options.txt")).stream()
              .map(line -> line.substring(0, Math.max(0, line.lastIndexOf(' '))))
              .distinct()
              .toList();
      nothingIsGone(release, "options.txt", Names.options(commands), softly);
      scriptsGetWhatTheyGot(release, node, softly);
      softly.assertAll();
    } finally {
      node.stop();
    }
  }

  /// A property without effect, or with a doubtful value, is named in a warning.
  private static void propertiesHaveTheirMeaning(
      Release release, LocalCluster node, SoftAssertions softly) throws IOException {
    List<String> warnings =
        Files.readAllLines(node.directory().resolve("node-1.out")).stream()
            .filter(line -> line.contains(" WARN "))
            .toList();
    for (String property : Files.readAllLines(release.file(PROPERTIES))) {
      String key = property.substring(0, property.indexOf('='));
      softly.assertThat(warnings).as(key).noneMatch(line -> line.contains(key));
    }
  }

  private static void nothingIsGone(
      Release release, String file, SortedSet<String> today, SoftAssertions softly)
      throws IOException {
    SortedSet<String> gone = new TreeSet<>(Files.readAllLines(release.file(file)));
    gone.removeAll(today);
    softly.assertThat(gone).as("%s: what today's build lacks", file).isEmpty();
  }

  private static void scriptsGetWhatTheyGot(
      Release release, LocalCluster node, SoftAssertions softly) throws IOException {
    List<Step> expected = Step.read(release.file("commands.txt"));
    List<Step> actual = answer(release, node, expected);
    for (int i = 0; i < expected.size(); i++) {
      softly
          .assertThat(actual.get(i).answer())
          .as("$ %s", expected.get(i).line())
          .containsAll(expected.get(i).answer());
    }
  }

  /// Not started yet; it has the properties that were written for the release.
  static LocalCluster node(Release release) throws IOException {
    String[] properties = Files.readAllLines(release.file(PROPERTIES)).toArray(String[]::new);
    return LocalCluster.ofOne(Suite.scratchDirectory("scripts"), properties);
  }

  /// The same commands with what they answer now.
  static List<Step> answer(Release release, LocalCluster node, List<Step> steps) {
    Map<String, String> places =
        Map.of("$CLUSTER", node.directory().toString(), "$FILES", release.file("files").toString());
    List<Step> answered = new ArrayList<>();
    String profiles = node.directory().resolve("profiles").toString();
    try (Commands commands =
        new Commands(Map.of("MILLRACE_BOOTSTRAP", node.bootstrap(), "XDG_CONFIG_HOME", profiles))) {
      for (Step step : steps) {
        Program.Ended ended = commands.run(step.words(places), step.input());
        answered.add(step.answered(ended.exitCode(), ended.out()));
      }
    }
    return answered;
  }
}
