package io.millrace.console.cluster;

import io.millrace.console.call.Visitor;
import java.util.List;

/// What has changed today, for who may see the cluster.
@FunctionalInterface
public interface Today {
  List<?> changes(Visitor visitor) throws InterruptedException;
}
