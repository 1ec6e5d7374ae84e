/// Compression: record batches are opened here, and nowhere else in a node.
///
/// A client decides what stands in a compressed batch, so nothing in it is believed. Records are
/// read as a stream through buffers of fixed size, and [BatchLimits] bounds what comes out. Sizes
/// are compared with that bound before anything is allocated or skipped by them.
///
/// Whatever is wrong comes out as an [UnreadableBatchException]: errors that a codec's library
/// throws, its missing native code among them, cost this one batch.
///
/// A batch is validated on one of two paths:
///
/// | path | batches | method |
/// |---|---|---|
/// | the connection's loop, before the partition's guard | up to 32 times their size, within 64 KiB to 1 MiB; 2 MiB per request and turn | `Decompressor` writes to a pooled buffer with reused native decoders, and `RecordWalk` reads it in place |
/// | two workers, while the connection waits | longer, invalid or unusually framed ones | `RecordStream` reads through 16 KiB and skips values. Limits bound the time |
///
/// The first path only accepts, so each error has one source. It calls zstd-jni, lz4-java and
/// snappy-java directly, in the versions that kafka-clients uses.
///
/// | codec | streaming decoder | memory |
/// |---|---|---|
/// | gzip | the JDK | 40 KiB |
/// | lz4 | kafka-clients | one block, up to 4 MiB |
/// | zstd | zstd-jni, after `ZstdFrames` checks the window size | the used window, up to 32 MiB |
/// | snappy | `SnappyInput`, since snappy-java loads whole blocks, and franz-go and kafkajs send a batch as one | the back-reference window, up to 16 MiB |
@NullMarked
package io.millrace.log.codec;

import org.jspecify.annotations.NullMarked;
