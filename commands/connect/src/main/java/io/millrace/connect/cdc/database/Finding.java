package io.millrace.connect.cdc.database;

import io.millrace.toolkit.CommandFailure;
import java.util.List;

/// A result of the preflight.
///
/// @param severity `error` prevents the capture, `warning` does not
/// @param check a stable name
/// @param fix SQL for an administrator, with comments for steps that SQL cannot do
public record Finding(String severity, String check, String text, String fix) {
  static final String VERIFY =
      "-- Find the differences with millrace cdc verify, and repair them with millrace cdc snapshot.";

  public static Finding error(String check, String text, String fix) {
    return new Finding("error", check, text, fix);
  }

  public static Finding warning(String check, String text, String fix) {
    return new Finding("warning", check, text, fix);
  }

  public static void requireNoErrors(List<Finding> findings) {
    if (findings.stream().anyMatch(Finding::isError)) {
      throw CommandFailure.failed(
          "the preflight failed, and nothing was changed",
          "apply the fixes as a database administrator, then repeat this command");
    }
  }

  public boolean isError() {
    return severity.equals("error");
  }

  public List<String> lines() {
    return List.of("%-8s %s".formatted(severity, text), fix.indent(9).stripTrailing());
  }
}
