package io.millrace.acceptance.parity;

import java.util.List;

/// The argument of each client program, as a JSON file. A program runs the producers and groups of
/// its library until it is killed, and prints [Observation]s.
///
/// @param ca the certificate that signed the brokers'
/// @param phaseFile has a number that grows at the start and the end of each event, or
///   [#LAST_PHASE]
record Workload(
    String bootstrap,
    Scenario.Security security,
    String ca,
    String phaseFile,
    int recordsPerSecond,
    List<String> topics,
    String pattern,
    List<ProducerSpec> producers,
    List<GroupSpec> groups) {

  /// Producers finish, and consumers continue.
  static final int LAST_PHASE = -1;
}
