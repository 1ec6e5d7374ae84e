package io.millrace.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.ReleaseCheck;
import io.millrace.benchmark.row.RowSpec;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RowSetTest {
  @Test
  void everySetNamesAtMost25ExistingRows() {
    List<String> all = Rows.all().stream().map(RowSpec::name).toList();

    assertThat(all).doesNotHaveDuplicates().containsAll(ReleaseCheck.rows());
    for (RowSet set : RowSet.values()) {
      assertThat(set.rowNames()).isSubsetOf(all).hasSizeBetween(1, 25);
    }
  }

  @Test
  void theRowsOfASeriesArePublishedAndNeedTheSameNodes() {
    for (List<String> series : RowSet.SERIES) {
      assertThat(series).isSubsetOf(RowSet.PUBLISHED.rowNames());
      assertThat(
              Rows.all().stream()
                  .filter(row -> series.contains(row.name()))
                  .map(row -> Objects.requireNonNull(row.nodes()))
                  .distinct())
          .hasSize(1);
    }
  }
}
