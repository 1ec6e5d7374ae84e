/// Places the replicas of new partitions, for Kafka's controller.
@NullMarked
package io.millrace.metadata.placement;

import org.jspecify.annotations.NullMarked;
