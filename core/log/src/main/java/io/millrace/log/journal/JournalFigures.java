package io.millrace.log.journal;

/// What the journal of one log directory has done since the node's start.
///
/// @param syncs groups written
/// @param entries logs made durable by them, each counted once a group
/// @param syncNanos time taken to write and sync them
/// @param bypasses times that a log had to sync its own segment
/// @param usedBytes of the ring, waiting for their segments to be synced
/// @param ringBytes 0 while there is no journal
public record JournalFigures(
    long syncs,
    long entries,
    long writtenBytes,
    long syncNanos,
    long bypasses,
    long usedBytes,
    long ringBytes) {}
