package io.millrace.coordination.shard;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.LogContext;

/// How one coordinator's runtime loads and writes its shards.
///
/// @param name for the log
/// @param loadBufferBytes what is read at a time when a shard comes up
/// @param writeTimeout after which a write that is not committed is answered for
/// @param lingerMs how long records wait for others to share their batch; empty for as long as
///   other operations are queued
/// @param cachedBufferMaxBytes the largest buffer that is kept between batches
public record RuntimeSettings(
    String name,
    int loadBufferBytes,
    Duration writeTimeout,
    Compression compression,
    OptionalInt lingerMs,
    Supplier<Integer> cachedBufferMaxBytes) {

  /// Without compression.
  public RuntimeSettings(String name, int loadBufferBytes, Duration writeTimeout) {
    this(name, loadBufferBytes, writeTimeout, Compression.NONE, OptionalInt.empty(), () -> 1 << 20);
  }

  /// Puts the name before each line.
  public LogContext logContext() {
    return new LogContext("[" + name + "] ");
  }
}
