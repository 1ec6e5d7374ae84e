/// Runs one seeded scenario on a Kafka cluster and on a Millrace cluster, and compares what the
/// clients experience.
///
/// ```
/// ScenarioGenerator   seed → Scenario: topology, topics, clients, events   pure
/// ScenarioRun         Scenario → History, on real processes
///   FaultInjector       pauses, cuts and restarts
///   Operator            admin calls, and the final read of all records
///   ClientProcesses     JavaClients, parity.py and parity.js
/// Counting            History → Counts, by event, client and metric        pure
/// Verdict             Kafka's Counts and Millrace's → excesses             pure
/// ```
///
/// The seed fixes the scenario, but neither the timing nor which nodes become the active controller
/// and the coordinators. [io.millrace.acceptance.parity.Verdict] allows for that.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.parity;
