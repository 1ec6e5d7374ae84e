package io.millrace.log;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.AppendOutcome;
import io.millrace.log.producer.ActiveProducer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends transactions that no coordinator will end.
public final class OpenTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(OpenTransactions.class);

  private OpenTransactions() {}

  public static void abort(PartitionLog log, int leaderEpoch) throws IOException {
    end(log, leaderEpoch, List.of());
  }

  /// Commits the transactions of these producers, and aborts all others. Equal logs get equal
  /// markers.
  public static void end(PartitionLog log, int leaderEpoch, List<Long> committed)
      throws IOException {
    for (ActiveProducer producer :
        log.producers().activeProducers().stream()
            .sorted(Comparator.comparingLong(ActiveProducer::producerId))
            .toList()) {
      if (producer.currentTxnStartOffset() < 0) {
        continue;
      }
      ByteBuffer marker =
          MemoryRecords.withEndTransactionMarker(
                  producer.lastTimestampMs(),
                  producer.producerId(),
                  producer.producerEpoch(),
                  new EndTransactionMarker(
                      committed.contains(producer.producerId())
                          ? ControlRecordType.COMMIT
                          : ControlRecordType.ABORT,
                      producer.coordinatorEpoch()))
              .buffer();
      AppendOutcome outcome =
          log.appendAsLeader(
              marker,
              0,
              marker.limit(),
              leaderEpoch,
              AppendOrigin.COORDINATOR,
              ApiKeys.PRODUCE.latestVersion());
      switch (outcome) {
        case AppendOutcome.Appended _, AppendOutcome.Duplicate _ -> {}
        case AppendOutcome.Refused refused ->
            LOG.warn(
                "{}: the open transaction of producer {} cannot be ended: {}",
                log.dir(),
                producer.producerId(),
                refused.message());
        case AppendOutcome.Failed failed -> throw failed.cause();
      }
    }
  }
}
