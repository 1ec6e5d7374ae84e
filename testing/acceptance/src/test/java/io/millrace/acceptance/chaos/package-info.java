/// Clusters of real processes, Kafka's or Millrace's, whose nodes can be killed, paused and cut
/// off. Every connection between two nodes, and from clients, passes a proxy in the test's JVM.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.chaos;
