package io.millrace.admin.link;

import org.jspecify.annotations.Nullable;

/// Another cluster's link to this one, as that cluster last reported it.
///
/// @param lag null if unknown
/// @param rpoMs at the time of the report, rounded up to a second; null if unknown
public record MirrorStatus(
    String name,
    String clusterId,
    LinkState state,
    @Nullable Long lag,
    @Nullable Long rpoMs,
    long reportAgeMs) {}
