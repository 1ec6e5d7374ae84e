package io.millrace.server.api.data;

import io.millrace.runtime.Mailbox;
import java.util.ArrayDeque;

/// The unused [PendingProduce]s of one loop. All its connections share them, and the last one
/// returned is taken first, so they stay in the processor's cache.
final class ProducePool {

  /// In topics and partitions, which take up to 96 bytes each.
  private static final int MAX_CAPACITY = 16_384;

  /// The fixed size of a request in the same unit.
  private static final int OVERHEAD = 5;

  private final Mailbox mailbox;
  private final ArrayDeque<PendingProduce> unused = new ArrayDeque<>();
  private int capacity;

  ProducePool(Mailbox mailbox) {
    this.mailbox = mailbox;
  }

  PendingProduce take() {
    PendingProduce request = unused.pollLast();
    if (request == null) {
      return new PendingProduce(mailbox);
    }
    capacity -= OVERHEAD + request.capacity();
    return request;
  }

  void put(PendingProduce request) {
    if (capacity + OVERHEAD + request.capacity() <= MAX_CAPACITY) {
      capacity += OVERHEAD + request.capacity();
      unused.addLast(request);
    }
  }
}
