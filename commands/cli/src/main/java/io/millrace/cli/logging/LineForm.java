package io.millrace.cli.logging;

import io.millrace.export.event.LogEvent;

/// How an event becomes a line, or several where there is a stack trace. Any thread.
@FunctionalInterface
interface LineForm {

  /// With a line feed at the end.
  String format(LogEvent event);
}
