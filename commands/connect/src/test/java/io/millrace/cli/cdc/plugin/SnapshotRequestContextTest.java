package io.millrace.cli.cdc.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SnapshotRequestContextTest {
  private static final String LAST_KEY = "incremental_snapshot_primary_key";
  private static final Map<String, String> CONFIG =
      Map.of(CaptureKeys.SNAPSHOT_ID, "2", CaptureKeys.SNAPSHOT_TABLES, "\"s.a\"\n\"s.`b c`\"");

  @Test
  void aNewRequestReplacesTheProgressOfAnEarlierOne() {
    var offset =
        SnapshotRequestContext.withRequest(
            Map.of(CaptureKeys.SNAPSHOT_ID, "1", LAST_KEY, "7"), CONFIG);
    assertThat(offset)
        .doesNotContainKey(LAST_KEY)
        .extractingByKey(CaptureKeys.PENDING_TABLES)
        .asString()
        .contains("s.a", "s.`b c`");
  }

  @Test
  void anInterruptedSnapshotContinuesWithQuotedNames() {
    var offset =
        SnapshotRequestContext.withRequest(
            Map.of(
                CaptureKeys.SNAPSHOT_ID,
                "2",
                "incremental_snapshot_correlation_id",
                "2",
                LAST_KEY,
                "7",
                CaptureKeys.PENDING_TABLES,
                "[{\"incremental_snapshot_collections_id\":\"s.b c\"}]"),
            CONFIG);
    assertThat(offset)
        .containsKey(LAST_KEY)
        .extractingByKey(CaptureKeys.PENDING_TABLES)
        .asString()
        .contains("s.`b c`")
        .doesNotContain("s.a");
  }

  @Test
  void aFinishedRequestIsNotRepeated() {
    assertThat(SnapshotRequestContext.withRequest(Map.of(CaptureKeys.SNAPSHOT_ID, "2"), CONFIG))
        .containsOnlyKeys(CaptureKeys.SNAPSHOT_ID);
  }
}
