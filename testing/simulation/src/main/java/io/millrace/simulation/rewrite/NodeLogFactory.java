package io.millrace.simulation.rewrite;

import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/// [DeterministicLoader] loads this class under the name of SLF4J's `LoggerFactory`.
public final class NodeLogFactory {
  private NodeLogFactory() {}

  public static Logger getLogger(String name) {
    return new NodeLogs(name);
  }

  public static Logger getLogger(Class<?> type) {
    return getLogger(type.getName());
  }

  public static ILoggerFactory getILoggerFactory() {
    return NodeLogs::new;
  }
}
