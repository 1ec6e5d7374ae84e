/// Where a client finds what it looks for: the APIs Metadata, DescribeTopicPartitions and
/// DescribeCluster.
///
/// Metadata is read and written without Kafka's message classes, since one request can ask for all
/// topics of a large cluster.
@NullMarked
package io.millrace.server.api.metadata;

import org.jspecify.annotations.NullMarked;
