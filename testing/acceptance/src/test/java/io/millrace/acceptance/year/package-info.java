/// Operates a real cluster as a team would over a year: the manual's runbooks in random order,
/// while applications run.
///
/// ```
/// Shape          seed → the clusters' nodes, zones, disks and security
/// Year           draws the operations, and audits each one
///   Site           the Clusters and their Hosts, written by `cluster init`
///   Applications   producers, a group and a queue, which record in the Ledger
///   Operation      a mistake or failure, and its Runbook
///   Audit          compares the cluster with the Ledger, and checks health and disks
/// ```
///
/// The seed fixes the shape and the operations, but not the timing or the placement of replicas.
@org.jspecify.annotations.NullMarked
package io.millrace.acceptance.year;
