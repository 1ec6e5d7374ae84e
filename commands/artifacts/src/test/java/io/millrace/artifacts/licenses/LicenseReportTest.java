package io.millrace.artifacts.licenses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LicenseReportTest {
  private final LicenseReport report =
      new LicenseReport(Map.of("MIT", "terms of MIT", "Apache-2.0", "terms of Apache"));

  @Test
  void eachTextAppearsOnce() {
    report.add("a", List.of("Apache-2.0"), List.of("shared notice"), List.of());
    report.add("b", List.of("Apache-2.0"), List.of("shared notice\n"), List.of());
    report.add("c", List.of(), List.of(), Attribution.parse("# comment\nc  MIT  Copyright C"));

    assertThat(report.text())
        .contains("a: Apache-2.0", "b: Apache-2.0", "c: MIT\n    MIT: Copyright C", "terms of MIT")
        .containsOnlyOnce("terms of Apache")
        .containsOnlyOnce("shared notice");
  }

  @Test
  void aLibraryWithoutALicenceOrARequiredNoticeIsRefused() {
    assertThatThrownBy(() -> report.add("a", List.of(), List.of("notice"), List.of()))
        .hasMessageContaining("a lacks a licence");
    assertThatThrownBy(() -> report.add("b", List.of("MIT"), List.of(), List.of()))
        .hasMessageContaining("attributions.txt");
  }
}
