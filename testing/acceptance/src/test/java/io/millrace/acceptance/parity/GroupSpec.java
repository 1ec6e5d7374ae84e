package io.millrace.acceptance.parity;

import io.millrace.acceptance.parity.Scenario.Library;

/// An application that reads the committed records of both topics in a consumer group.
///
/// @param consumerProtocol whether it uses the protocol of KIP-848, which only Java has here
/// @param fromEnd `auto.offset.reset=latest`
/// @param pattern whether it subscribes by a regular expression
/// @param slow whether each batch takes two seconds
record GroupSpec(
    String name,
    Library library,
    int members,
    boolean consumerProtocol,
    Commits commits,
    Restarts restarts,
    boolean fromEnd,
    boolean pattern,
    boolean staticMembers,
    boolean slow) {

  static final int SLOW_BATCH_MS = 2_000;

  enum Commits {
    AUTOMATIC,
    EACH_BATCH,
    /// After each batch, but only the offsets of the first topic.
    FIRST_TOPIC,
    NEVER
  }

  enum Restarts {
    NEVER,
    /// The members take turns to restart, one around the start and one at the end of each event.
    ROLLING,
    /// The same, and a member has another assignor after its first restart.
    NEW_ASSIGNOR
  }

  /// How long a record may wait for the application itself: for the current batch, and for the one
  /// that the client has already fetched.
  int processingDelayMs() {
    return slow ? 2 * SLOW_BATCH_MS : 0;
  }

  boolean commitsEverything() {
    return commits == Commits.AUTOMATIC || commits == Commits.EACH_BATCH;
  }

  /// Whether the application accepts that each rebalance skips records.
  boolean skipsByDesign() {
    return fromEnd && !commitsEverything();
  }

  /// Whether the group may not be assigned this record's partition until its next rebalance. A
  /// static leader keeps its assignment across a restart (KIP-814), and takes a partition that was
  /// added just before for one that it has already assigned. That race is the same on Kafka.
  boolean mayOverlook(StoredRecord record) {
    return staticMembers
        && !consumerProtocol
        && restarts != Restarts.NEVER
        && record.partitionIndex() >= ScenarioGenerator.PARTITIONS;
  }

  /// Whether the application accepts that each rebalance replays a topic.
  boolean replaysByDesign() {
    return !fromEnd && !commitsEverything();
  }
}
