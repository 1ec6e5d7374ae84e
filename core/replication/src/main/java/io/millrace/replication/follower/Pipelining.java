package io.millrace.replication.follower;

import io.millrace.peer.WireTags;

/// The tagged field that lets a follower have several Fetch requests in flight.
///
/// In Kafka's protocol the fetch offset is both the acknowledgement and the position to read from.
/// In a pipelined session it is only the acknowledgement: the leader continues after the last batch
/// that it sent.
///
/// | place | content | meaning |
/// |---|---|---|
/// | request | empty | the follower supports pipelining |
/// | request, partition | empty | only acknowledge; without it, reading restarts at the fetch offset |
/// | response | int32 | the session is pipelined; microseconds that the leader held the request |
/// | response, partition | 2 × int64 | the offset that was read from, and the offset to be read next |
///
/// Kafka and earlier releases skip the field and do not return it, so the follower stays with one
/// request at a time.
///
/// - P1: Only fetch offsets move the high watermark; the leader's read position never does.
/// - P2: A follower appends a response only if it was read from the follower's log end.
/// - P3: Reading restarts only at a log end that is fully acknowledged, so the leader's divergence
///   check covers the follower's whole log.
public final class Pipelining {
  public static final int TAG = WireTags.PIPELINING;

  private Pipelining() {}
}
