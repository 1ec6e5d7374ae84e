package io.millrace.toolkit.load.checkout;

import io.millrace.toolkit.load.client.Tally;
import io.millrace.toolkit.load.client.Verdict;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/// Matches the acknowledged orders with their invoices. Thread-safe.
final class Account {
  private final int orderBytes;
  private final long[] ordered;
  private final long[] invoiced;
  private final Tally tally = new Tally();
  private long lost;
  private long duplicated;
  private long corrupt;

  Account(int partitions, int orderBytes) {
    this.orderBytes = orderBytes;
    ordered = new long[partitions];
    invoiced = new long[partitions];
  }

  byte[] order(long number, long dueNanos) {
    return ByteBuffer.allocate(orderBytes).putLong(number).putLong(dueNanos).array();
  }

  synchronized void onAcknowledged(int partition) {
    ordered[partition]++;
    tally.addAcknowledged();
  }

  synchronized void onUnsent(long orders, long waitedNanos) {
    tally.addUnsent(orders, waitedNanos);
  }

  /// An invoice that arrives after a later one counts as lost, and as duplicated.
  synchronized void onInvoice(int partition, byte[] invoice, long nowNanos) {
    if (invoice.length != orderBytes) {
      corrupt++;
      return;
    }
    ByteBuffer fields = ByteBuffer.wrap(invoice);
    long number = fields.getLong();
    if (number < invoiced[partition]) {
      duplicated++;
    } else {
      lost += number - invoiced[partition];
      invoiced[partition] = number + 1;
      tally.addLatency(nowNanos - fields.getLong(), 1);
    }
  }

  /// The acknowledged orders whose invoices have not been read.
  synchronized long lag() {
    long lag = 0;
    for (int partition = 0; partition < ordered.length; partition++) {
      lag += Math.max(0, ordered[partition] - invoiced[partition]);
    }
    return lag;
  }

  synchronized long[] ordered() {
    return ordered.clone();
  }

  synchronized void collect(Consumer<Tally> receiver) {
    receiver.accept(tally);
    tally.reset();
  }

  synchronized Verdict verdict() {
    return new Verdict(Arrays.stream(ordered).sum(), lost, duplicated, 0, corrupt, lag());
  }
}
