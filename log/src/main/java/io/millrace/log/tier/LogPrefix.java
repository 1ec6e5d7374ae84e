package io.millrace.log.tier;

/// All that a replica must know of the records that it does not have on disk.
///
/// @param endOffset where the prefix ends, and the first local segment begins
/// @param epochs as in `leader-epoch-checkpoint`
/// @param producers a producer snapshot as of `endOffset`
public record LogPrefix(long logStartOffset, long endOffset, byte[] epochs, byte[] producers) {}
