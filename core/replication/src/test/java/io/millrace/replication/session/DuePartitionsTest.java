package io.millrace.replication.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DuePartitionsTest {
  @Test
  void behavesLikeALinkedHashSet() {
    List<FetchPartition> all =
        IntStream.range(0, 4).mapToObj(i -> new FetchPartition("t", Uuid.ZERO_UUID, i)).toList();
    var due = new DuePartitions();
    var model = new LinkedHashSet<FetchPartition>();
    var random = new Random(1);
    for (int step = 0; step < 1_000; step++) {
      FetchPartition partition = all.get(random.nextInt(all.size()));
      if (random.nextBoolean()) {
        due.add(partition);
        model.add(partition);
      } else {
        assertThat(due.remove(partition)).isEqualTo(model.remove(partition));
      }
      assertThat(due.toList()).isEqualTo(List.copyOf(model));
    }
  }
}
