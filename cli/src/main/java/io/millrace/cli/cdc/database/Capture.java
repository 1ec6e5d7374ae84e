package io.millrace.cli.cdc.database;

import java.util.List;

/// The tables that one connector captures.
///
/// @param name of the connector, and the prefix of its topics
/// @param outbox whether the only table is an outbox
/// @param resume whether an existing replication slot may be used
public record Capture(String name, List<Table> tables, boolean outbox, boolean resume) {
  /// The name of the replication slot and of the publication.
  static String slot(String name) {
    return "millrace_" + name.replace('-', '_');
  }
}
