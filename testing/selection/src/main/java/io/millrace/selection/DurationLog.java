package io.millrace.selection;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.millrace.selection.TestTable.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Appends the measured rows of each class that passes to `target/test-seconds.tsv`, from which
/// `.ci/record` updates the table. A class's setup counts for its first row, and its teardown for
/// its last one. The tests of a JVM run one after the other.
public final class DurationLog implements TestExecutionListener {
  private static final Path FILE = Path.of("target", "test-seconds.tsv");

  /// Surefire repeats only the failed methods of a class, which is no measurement of its rows.
  private static final Set<String> FAILED_CLASSES = new HashSet<>();

  private final Map<Row, Long> nanosByRow = new LinkedHashMap<>();
  private long countedUntilNanos;
  private boolean failed;

  public DurationLog() {}

  @Override
  public void executionStarted(TestIdentifier test) {
    if (isTopLevelClass(test)) {
      nanosByRow.clear();
      failed = FAILED_CLASSES.contains(test.getUniqueId());
      countedUntilNanos = System.nanoTime();
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    failed |= result.getStatus() == TestExecutionResult.Status.FAILED;
    if (test.getSource().orElse(null) instanceof MethodSource method) {
      Selection.OF_THIS_BUILD.flatMap(it -> it.rowOf(method)).ifPresent(this::count);
    } else if (isTopLevelClass(test) && failed) {
      FAILED_CLASSES.add(test.getUniqueId());
    } else if (isTopLevelClass(test)) {
      nanosByRow.keySet().stream().reduce((_, last) -> last).ifPresent(this::count);
      nanosByRow.forEach(DurationLog::append);
    }
  }

  private void count(Row row) {
    long now = System.nanoTime();
    nanosByRow.merge(row, now - countedUntilNanos, Long::sum);
    countedUntilNanos = now;
  }

  private static boolean isTopLevelClass(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof ClassSource type
        && !type.getClassName().contains("$");
  }

  private static void append(Row row, long nanos) {
    double seconds = Math.max(0.1, nanos / 1e9); // In the table, 0 means "not measured".
    String line = String.format(Locale.ROOT, "%s\t%.1f\t%s\n", row.part(), seconds, row.test());
    try {
      Files.writeString(FILE, line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
