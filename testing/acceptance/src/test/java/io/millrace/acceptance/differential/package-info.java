/// Random sequences of ordinary requests that go to Apache Kafka and to Millrace, whose responses
/// must be equal.
///
/// Each step waits until its asynchronous effects are complete in both clusters, so a seed always
/// gives the same responses. [KnownDifference] lists the exceptions.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.differential;
