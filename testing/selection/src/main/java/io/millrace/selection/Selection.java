package io.millrace.selection;

import io.millrace.selection.TestTable.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.support.descriptor.MethodSource;

/// The parts of the table that this build runs.
record Selection(TestTable table, List<String> parts) {

  /// Empty if all requested tests run: outside Maven, and if `-Dtest` names them.
  static final Optional<Selection> OF_THIS_BUILD = fromProperties();

  private static Optional<Selection> fromProperties() {
    String file = System.getProperty("tests.table", "");
    if (file.isEmpty() || !System.getProperty("test", "").isEmpty()) {
      return Optional.empty();
    }
    List<String> parts = List.of(System.getProperty("tests.parts", "").split(","));
    return Optional.of(new Selection(TestTable.read(Path.of(file)), parts));
  }

  /// The row that selects the method, if there is one.
  Optional<Row> rowOf(MethodSource method) {
    return table.rowsOf(method.getClassName(), method.getMethodName()).stream()
        .filter(row -> parts.contains(row.part()))
        .findFirst();
  }
}
