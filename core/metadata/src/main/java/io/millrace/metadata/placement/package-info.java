/// Places the replicas of new partitions, for Kafka's controller, and plans the moves of leaders.
@NullMarked
package io.millrace.metadata.placement;

import org.jspecify.annotations.NullMarked;
