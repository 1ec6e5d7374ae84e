/// Compression: record batches are opened here, and nowhere else in a node.
///
/// A client decides what stands in a compressed batch, so nothing in it is believed. Records are
/// read as a stream through buffers of fixed size, and [BatchLimits] bounds what comes out. Sizes
/// are compared with that bound before anything is allocated or skipped by them.
///
/// Whatever is wrong comes out as an [UnreadableBatchException]: errors that a codec's library
/// throws, its missing native code among them, cost this one batch.
@NullMarked
package io.millrace.log.codec;

import org.jspecify.annotations.NullMarked;
