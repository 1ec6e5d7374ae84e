package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.Plan;
import io.millrace.metadata.image.TestImages;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

class PendingDeletionsTest {

  private static final long SECOND = 1_000_000_000;
  private static final Uuid ORDERS = new Uuid(5, 6);

  private final PendingDeletions deletions = new PendingDeletions(60_000);

  @Test
  void whatHasLeftCountsAsFreeUntilItsFilesAreDeleted() {
    deletions.add(List.of(moved()));

    assertThat(deletions.bytes(heldBy(2), 0)).containsEntry(1, 250L);
    assertThat(deletions.bytes(heldBy(2), 59 * SECOND)).containsEntry(1, 250L);
    assertThat(deletions.bytes(heldBy(2), 60 * SECOND)).isEmpty();
  }

  @Test
  void whatWasRefusedIsStillThere() {
    deletions.add(List.of(moved()));

    assertThat(deletions.bytes(heldBy(1), 0)).isEmpty();
    assertThat(deletions.bytes(heldBy(2), SECOND)).isEmpty();
  }

  private static Plan.Change moved() {
    return new Plan.Change(
        new TopicPartition("orders", 0),
        List.of(1),
        List.of(2),
        250,
        Plan.Goal.FULL_DISK,
        List.of());
  }

  private static MetadataImage heldBy(int broker) {
    return TestImages.apply(
        MetadataImage.EMPTY,
        new TopicRecord().setName("orders").setTopicId(ORDERS),
        TestImages.partition(ORDERS, 0, broker));
  }
}
