package io.millrace.toolkit.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.StoreSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreOwnershipTest {
  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final TopicIdPartition USERS = new TopicIdPartition(new Uuid(3, 4), 0, "users");
  private static final Owner FIRST = new Owner("first", 1_000);

  private OpenStore store;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = new OpenStore(new StoreSettings(Map.of("tier.store", "file:" + folder)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private RestoreOwnership review() {
    return new RestoreOwnership(store, List.of(ORDERS, USERS));
  }

  private static List<PartitionManifest> topic(TopicIdPartition partition) {
    return List.of(PartitionManifest.empty(partition, 0));
  }

  @Test
  void theLaterOfTwoReviewedRestoresIsToldAndTakesNoOtherTopic() {
    RestoreOwnership first = review();
    RestoreOwnership second = review();
    first.takeOver(topic(ORDERS), FIRST);

    var other = new Owner("second", 1_000);
    assertThatThrownBy(() -> second.takeOver(topic(ORDERS), other))
        .hasMessageContaining("Cluster first owns");
    assertThatThrownBy(() -> second.takeOver(topic(USERS), other))
        .hasMessageContaining("another restore");
    first.confirm(topic(ORDERS), FIRST);
    assertThat(store.owner(USERS)).isEmpty();
  }

  @Test
  void aRestoreThatWasTakenForInterruptedIsTold() {
    RestoreOwnership first = review();
    first.takeOver(topic(ORDERS), FIRST);
    review().takeOver(topic(ORDERS), new Owner("second", 2_000));

    assertThatThrownBy(() -> first.confirm(topic(ORDERS), FIRST))
        .hasMessageContaining("Cluster second owns");
  }

  @Test
  void aRestoreThatWasReviewedBeforeAnotherSucceededIsTold() {
    RestoreOwnership first = review();
    first.takeOver(topic(ORDERS), FIRST);
    RestoreOwnership second = review();
    first.confirm(topic(ORDERS), FIRST);

    var other = new Owner("second", 2_000);
    assertThatThrownBy(() -> second.takeOver(topic(ORDERS), other))
        .hasMessageContaining("Cluster first owns");
    assertThat(store.owner(ORDERS)).contains(FIRST);

    RestoreOwnership repeated = review();
    repeated.takeOver(topic(ORDERS), other);
    repeated.confirm(topic(ORDERS), other);
    assertThat(store.owner(ORDERS)).contains(other);
  }

  @Test
  void aSecondRestoreIntoTheSameClusterDoesNotLeaveItFenced() {
    review().takeOver(topic(ORDERS), FIRST);
    RestoreOwnership second = review();
    var later = new Owner(FIRST.clusterId(), 2_000);
    second.takeOver(topic(ORDERS), later);

    assertThat(second.onTopicExists(topic(ORDERS), later))
        .hasMessageContaining("has created topic orders");
    assertThat(store.owner(ORDERS)).contains(FIRST);
  }
}
