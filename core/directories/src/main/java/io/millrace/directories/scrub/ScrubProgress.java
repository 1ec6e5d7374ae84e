package io.millrace.directories.scrub;

/// The state of a directory's scrub.
///
/// @param ageNanos of the pass in progress, including downtime; 0 between passes
/// @param completedMs when the last pass ended; -1 if none has
public record ScrubProgress(
    boolean running, long remainingBytes, long ageNanos, long completedMs) {}
