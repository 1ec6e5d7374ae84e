package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.ecosystem.DatabaseServer;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Today's worker resumes the [Captures] of each release.
@OnlyMillrace
class StoredCapturesTest {
  static Stream<Release> releases() {
    return Release.having(Captures.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void changesDuringAnUpgradeArriveInTheSameFormatWithoutASnapshot(Release release)
      throws IOException {
    var recorded =
        new ObjectMapper().readValue(release.file(Captures.FILE).toFile(), Captures.Recorded.class);
    try (var postgres = DatabaseServer.postgres();
        var mariaDb = DatabaseServer.mariaDb();
        var captures = new Captures(release, postgres, mariaDb)) {
      captures.restore(recorded);
      captures.runScripts("changes");

      try (var _ = captures.startWorker()) {
        assertThat(captures.awaitChanges(0)).containsExactlyInAnyOrderEntriesOf(recorded.changes());
        captures.awaitStreaming();
      }
    }
  }
}
