package io.millrace.replication.remote;

/// What a leader tells of its tiered log.
///
/// @param lastRemoteEpoch leader epoch of the record at `lastRemoteOffset`
public record LeaderRemoteOffsets(
    long logStartOffset, long localStartOffset, long lastRemoteOffset, int lastRemoteEpoch) {}
