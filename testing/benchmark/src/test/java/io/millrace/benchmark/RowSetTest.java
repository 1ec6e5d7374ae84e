package io.millrace.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.report.ReleaseCheck;
import io.millrace.benchmark.row.RowSpec;
import java.util.List;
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
}
