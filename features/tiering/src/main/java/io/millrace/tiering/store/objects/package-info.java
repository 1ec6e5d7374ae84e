/// Segments and manifests as objects. Deterministic: the simulator runs it on a virtual store.
///
/// [ObjectNames] specifies the keys, [Blocks] the bytes of every object, and [ManifestFormat] the
/// content of a manifest. No object is ever written again with other content.
///
/// | choice | instead of | because |
/// |---|---|---|
/// | objects of 16 MiB | one object by multipart upload | as many PUTs, but a crash leaves no invisible parts. Rates and deadlines count small requests, and the simulator runs the same code. The price is more keys to list and delete |
/// | a check in each block of 64 KiB | the store's checksum | that covers whole objects, and readers ask for ranges. Kafka's CRC covers neither offsets nor indexes |
/// | blocks that name their format and key | a header for the object, or custom metadata | a ranged read is one request, and brokers keep nothing more for a segment |
/// | a key derived for each object | one key for all | GCM allows 2^32 random nonces a key: three days of blocks at 1 GB/s |
/// | a new name for each manifest | overwriting | a late request or a former leader cannot replace a newer one, and no conditional write is needed |
/// | deadlines that close the connection | the SDK's call timeouts | those interrupt the thread, and an interrupt closes the segment's file for the whole broker |
///
/// A manifest has version 2, which keeps the leader's topic defaults apart from the topic's own
/// settings. Version 1 is still read. The trimmed segments and the progress of compaction follow in
/// a second JSON value, because earlier releases stop reading before it, but would refuse a new
/// field or version.
@NullMarked
package io.millrace.tiering.store.objects;

import org.jspecify.annotations.NullMarked;
