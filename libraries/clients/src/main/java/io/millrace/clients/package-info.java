/// Partitioners for Kafka's Java client, versions 2.8 to 4.x, that keep partitions even:
/// `partitioner.class` of a producer.
///
/// | class | for | order within a key |
/// |---|---|---|
/// | [PinnedKeysPartitioner] | busy keys that lie together | kept; breaks once when the file changes |
/// | [SaltedKeysPartitioner] | a key that is too much for one partition | lost for the named keys |
/// | [LoadAwarePartitioner] | records without a key beside records with one | kept |
///
/// All other keys go where the Java client puts them. [SaltedOrder] is for consumers of salted
/// keys.
@NullMarked
package io.millrace.clients;

import org.jspecify.annotations.NullMarked;
