/// The replicas on this broker. The metadata image says which there are, how they are configured,
/// and whether they lead or follow.
///
/// | package | what lives there |
/// |---|---|
/// | `partition` | one replica: appends, reads, acknowledgements, ISR, high watermark |
/// | `policy` | the rules that features add to a partition |
/// | `state` | leader, in-sync replicas, settings and status of a partition, as values |
/// | `waiting` | who waits for a partition to move on |
/// | `follower` | what a following partition and its fetcher tell each other |
/// | `hosted` | the table of partitions that requests look up |
/// | `fetcher` | followers fetch from their leaders |
/// | `frame` | the protocol by which in-sync followers get many partitions at once |
/// | `session` | incremental fetch sessions of readers |
/// | `report` | requests to the controller: ISR changes, log directories |
/// | `limits` | `replica.*` settings, and quotas for throttled replicas |
/// | `move` | replicas move between log directories |
/// | `repair` | corrupt ranges are copied from another replica |
/// | `traffic` | counters for metrics |
///
/// [io.millrace.replication.Partitions] applies an image before clients are shown it. So the
/// metadata never names a leader here that does not serve yet.
///
/// Called by coordination and server. Data-plane dialect: mutable state behind one guard, over
/// primitives, nothing allocated per record.
@NullMarked
package io.millrace.replication;

import org.jspecify.annotations.NullMarked;
