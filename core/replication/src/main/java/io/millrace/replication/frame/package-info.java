/// Replication in frames: a leader sends the appends of many partitions to one follower in one
/// message, and gets one number as the acknowledgement.
///
/// A *stream* is a connection on which a follower sends Fetch requests that name no partition and
/// carry [io.millrace.peer.WireTags#FRAMES]. The response to request `n` is frame `n`. Kafka and
/// earlier releases return no frame, and the follower stays with ordinary Fetch.
///
/// A partition *joins* a stream under a *slot* number that the follower chooses:
///
/// ```
///  ordinary Fetch --a response was appended, and the replica is in sync: JOIN--> in frames
///  in frames      --the follower finds a Fallback: LEAVE-->                      ordinary Fetch
///  in frames      --the leader finds one: a row with the reason, then LEAVE-->   ordinary Fetch
///  in frames      --the connection ends-->                                       ordinary Fetch
/// ```
///
/// Truncation, catching up, joining the ISR, throttles and recovery use ordinary Fetch only.
/// [io.millrace.replication.frame.FrameRequest] and [io.millrace.replication.frame.Row] specify the
/// bytes.
///
/// Invariants:
///
/// - F1: A slot belongs to one replica of one topic id, one leader epoch and one follower process.
///   It joins only if the follower's whole log is a prefix of the leader's.
/// - F2: The rows of a slot are contiguous, and the follower appends a row only at its log end.
/// - F3: An acknowledged frame means that for each of its rows the follower's log has reached the
///   row's end offset, or the slot has left. Commands are processed before the acknowledgement.
/// - F4: Slots of topics that sync are not covered by F3. They report their synced offset.
/// - F5: Only acknowledgements move the high watermark, and none exceeds what was sent.
/// - F6: A leader has one source of progress per follower. A later join or an ordinary fetch ends
///   the slot, and its acknowledgements are ignored from then on.
/// - F7: A slot number is reused only after the response to its LEAVE.
/// - F8: A slot holds one file range and no record bytes. A stream remembers at most
///   [io.millrace.replication.frame.SentFrames#MAX_FRAMES] frames.
///
/// Locks: a partition's guard may be held while the stream's queue is entered, never the reverse.
@NullMarked
package io.millrace.replication.frame;

import org.jspecify.annotations.NullMarked;
