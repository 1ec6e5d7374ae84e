package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.report.SettingWarning;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reports each [SettingWarning] once, with the brokers that have it.
final class SettingHealth {
  private SettingHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "settings",
        SettingWarning.OPERATION,
        new Operation.NoParameters(),
        SettingHealth::problems);
  }

  private static List<Problem> problems(ClusterReport<List<SettingWarning>> report) {
    Map<SettingWarning, List<Integer>> brokers = new LinkedHashMap<>();
    for (var broker : report.brokers().entrySet()) {
      for (SettingWarning warning : broker.getValue()) {
        brokers.computeIfAbsent(warning, _ -> new ArrayList<>()).add(broker.getKey());
      }
    }
    return brokers.entrySet().stream().map(it -> problem(it.getKey(), it.getValue())).toList();
  }

  private static Problem problem(SettingWarning warning, List<Integer> brokers) {
    String ids = String.join(", ", brokers.stream().map(String::valueOf).toList());
    return Problem.of(
            warning.exposure() ? ProblemKind.EXPOSURE : ProblemKind.SETTING_INEFFECTIVE,
            (brokers.size() == 1 ? "on broker " : "on brokers ") + ids + ", " + warning.text(),
            warning.remedy())
        .at(brokers);
  }
}
