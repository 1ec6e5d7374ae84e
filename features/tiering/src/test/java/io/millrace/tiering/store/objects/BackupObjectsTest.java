package io.millrace.tiering.store.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupObjectsTest {
  @Test
  void keepsRecentAndDailyBackupsAndThoseOfOtherClusters() {
    List<String> ids = new ArrayList<>(List.of("20250101T00-lost"));
    for (int day = 11; day < 20; day++) {
      for (int hour = 10; hour < 24; hour++) {
        ids.add("202601" + day + "T" + hour + "-own");
      }
    }

    ids.removeAll(BackupObjects.expired(ids, ids.getLast()));

    assertThat(ids)
        .hasSize(1 + 7 + 12)
        .startsWith("20250101T00-lost", "20260113T10-own")
        .endsWith("20260119T23-own");
  }
}
