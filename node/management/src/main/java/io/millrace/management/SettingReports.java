package io.millrace.management;

import io.millrace.admin.report.SettingWarning;
import io.millrace.config.ConfigView;
import io.millrace.config.MetricReporters;
import io.millrace.runtime.MemoryLimits;
import io.millrace.spi.management.OperationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;

/// Serves `setting-warnings`.
public record SettingReports(
    ConfigView configs,
    OverriddenFormat format,
    Supplier<MetadataImage> image,
    MemoryLimits memory,
    LongSupplier lostAuditEvents,
    List<SettingWarning> ofFeatures) {

  public void register(OperationRegistry registry) {
    registry.perBroker(
        SettingWarning.OPERATION,
        _ -> CompletableFuture.completedFuture(warnings()),
        (_, warnings) -> warnings);
  }

  List<SettingWarning> warnings() {
    var warnings = new ArrayList<>(Exposures.of(configs, image.get()));
    warnings.addAll(ofFeatures);
    warnings.addAll(MetricReporters.warnings(configs.current().values().originals()));
    warnings.addAll(OverriddenSettings.of(configs, image.get()));
    warnings.addAll(format.warnings(image.get()));
    warnings.addAll(MessageSizeCheck.of(configs, image.get(), memory));
    for (String key : configs.unapplied()) {
      warnings.add(
          new SettingWarning(
              false,
              "the stored setting " + key + " is not applied",
              "correct or unset it; the broker's log has details"));
    }
    if (lostAuditEvents.getAsLong() > 0) {
      warnings.add(
          new SettingWarning(
              false,
              "the audit log has lost events since the start",
              "check the audit file's disk and the audit topic; millrace_audit_lost_total has the count"));
    }
    return warnings;
  }
}
