package io.millrace.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.DamagedObjectException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReadFailuresTest {

  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final Uuid SEGMENT = new Uuid(3, 4);

  private long nanos;
  private final ReadFailures failures = new ReadFailures(() -> nanos);
  private final List<String> retried = new ArrayList<>();

  @Test
  void damageIsReportedUntilTheSamePartIsRead() {
    download("first").onFailed(new DamagedObjectException("bad checksum"));
    download("second").onDone("");
    advanceSeconds(61);
    download("first").onFailed(new IOException("timeout"));
    advanceSeconds(1);
    advanceSeconds(60);
    assertThat(retried).containsExactly("first", "first");
    assertThat(failures.of(ORDERS)).containsEntry(SEGMENT, "bad checksum");
    assertThat(failures.isLost(ORDERS, SEGMENT)).isTrue();

    download("first").onDone("");
    assertThat(failures.of(ORDERS)).isEmpty();
  }

  @Test
  void aDeletedSegmentIsNeitherReportedNorRetried() {
    download("first").onFailed(new DamagedObjectException("bad checksum"));

    download("first").onFailed(new NoSuchFileException("object"));
    advanceSeconds(61);
    assertThat(failures.of(ORDERS)).isEmpty();
    assertThat(retried).isEmpty();
  }

  @Test
  void otherFailuresExpireAfterAMinute() {
    download("first").onFailed(new IOException("timeout"));
    advanceSeconds(59);
    assertThat(failures.of(ORDERS)).containsEntry(SEGMENT, "timeout");
    assertThat(failures.isLost(ORDERS, SEGMENT)).isFalse();
    advanceSeconds(2);
    assertThat(failures.of(ORDERS)).isEmpty();
  }

  private Completion<String> download(String part) {
    return failures.noted(
        new ReadFailures.Download(ORDERS, SEGMENT, part, () -> retried.add(part)),
        Completion.of(_ -> {}, _ -> {}));
  }

  private void advanceSeconds(int seconds) {
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    failures.expire().forEach(Runnable::run);
  }
}
