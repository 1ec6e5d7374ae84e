package io.millrace.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.junit.jupiter.api.Test;

class CoordinatorTimesTest {

  private static final byte ONGOING = 1;
  private static final byte COMPLETE_COMMIT = 4;

  private final List<RecordBatch> log = new ArrayList<>();

  private CoordinatorTimesTest at(long offset, byte status, long startMs) {
    TransactionLogValue value =
        new TransactionLogValue()
            .setProducerId(7)
            .setTransactionStatus(status)
            .setTransactionPartitions(List.of())
            .setTransactionStartTimestampMs(startMs);
    ByteBuffer key =
        MessageUtil.toVersionPrefixedByteBuffer(
            (short) 0, new TransactionLogKey().setTransactionalId("a"));
    SimpleRecord record =
        new SimpleRecord(startMs, key, MessageUtil.toVersionPrefixedByteBuffer((short) 0, value));
    MemoryRecords.withRecords(offset, Compression.NONE, 0, record).batches().forEach(log::add);
    return this;
  }

  private void check() {
    CoordinatorTimes.checkStarts(Path.of("/log"), log);
  }

  @Test
  void anOpenTransactionKeepsItsStart() {
    at(3, ONGOING, 100).at(4, ONGOING, 100).at(5, COMPLETE_COMMIT, 100).at(6, ONGOING, 200);
    assertThatCode(this::check).doesNotThrowAnyException();
    at(7, ONGOING, 201);
    assertThatThrownBy(this::check).isInstanceOf(InvariantBroken.class);
  }

  @Test
  void compactionMayHideTheEndOfATransaction() {
    at(3, ONGOING, 100).at(9, ONGOING, 200);
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  /// Zeros, as a power failure leaves them of what was not synced.
  private static VirtualDisk diskWithZeros(String folder) throws IOException {
    VirtualDisk disk = VirtualWorld.builder(1).build().node("n1").disk();
    Path log = Path.of("/data", folder, "00000000000000000000.log");
    disk.createDirectories(Path.of("/data", folder));
    disk.replace(log, new byte[4096]);
    return disk;
  }

  @Test
  void whatWasSetAsideIsNoLogOfACoordinator() throws IOException {
    for (String topic : List.of("__consumer_offsets-1", "__transaction_state-0")) {
      VirtualDisk used = diskWithZeros(topic);
      assertThatThrownBy(() -> CoordinatorTimes.check(used))
          .isInstanceOf(CorruptRecordException.class);
      VirtualDisk setAside = diskWithZeros(topic + ".2363ee48f3eb4a47a686133812e72c87-stray");
      assertThatCode(() -> CoordinatorTimes.check(setAside)).doesNotThrowAnyException();
    }
  }
}
