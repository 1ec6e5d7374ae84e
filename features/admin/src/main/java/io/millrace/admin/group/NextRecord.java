package io.millrace.admin.group;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What a `read_committed` consumer finds at an offset, according to the partition's leader. Lag
/// also counts transaction markers, aborted records and the gaps of compaction, and a consumer that
/// has read everything need not commit past them.
public record NextRecord(
    TopicPartition partition,
    @JsonPropertyDescription("Where the consumer continues.") long from,
    @JsonPropertyDescription("The offsets in between have no record to deliver.") long offset,
    @JsonPropertyDescription("The producer whose open transaction blocks this offset, if any.")
        @Nullable Long blockingProducer) {

  public Arrivals.Waiting position() {
    return new Arrivals.Waiting(partition, from);
  }
}
