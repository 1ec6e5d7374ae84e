package io.millrace.log;

import io.millrace.log.producer.ActiveProducer;
import io.millrace.log.producer.ProducerState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Read-only access to a log's producer state.
public interface ProducersView {

  /// All producers that have not expired, in the order in which they appeared.
  List<ActiveProducer> activeProducers();

  /// A view that is valid until the next call on the log.
  @Nullable ProducerState state(long producerId);

  /// First offset of the earliest transaction that is open, or decided at or above the high
  /// watermark; -1 when there is none.
  long firstUnstableOffset();

  /// See [io.millrace.log.producer.ProducerTable#transactionalEnd].
  long transactionalEnd();
}
