package io.millrace.network.request.memory;

/// How much of the memory for clients is in use.
///
/// @param requestBytes for large requests that are being received, of `requestLimit`
/// @param heapBytes for decoded requests and large answers, of `heapLimit`
/// @param waiting connections that wait for either
/// @param connectionBytes for small unfinished requests and unread answers, of `connectionLimit`
public record MemoryUse(
    long requestBytes,
    long requestLimit,
    long heapBytes,
    long heapLimit,
    int waiting,
    long connectionBytes,
    long connectionLimit) {}
