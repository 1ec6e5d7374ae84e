package io.millrace.demo.commerce;

import java.util.Locale;

/// The part that gets SIGKILL.
public enum Fault {
  BROKER,
  WORKER,
  DATABASE,
  APPLICATION,
  /// All brokers, the worker and the application. The database and OpenSearch survive.
  REGION;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
