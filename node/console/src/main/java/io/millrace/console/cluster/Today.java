package io.millrace.console.cluster;

import io.millrace.console.call.Coverage;
import io.millrace.console.call.Visitor;
import java.util.List;

/// What has changed today, for who may see the cluster.
@FunctionalInterface
public interface Today {
  record Changes(List<?> rows, Coverage coverage) {}

  /// @param sinceMs the start of the day in the visitor's time zone
  Changes changes(Visitor visitor, long sinceMs) throws InterruptedException;
}
