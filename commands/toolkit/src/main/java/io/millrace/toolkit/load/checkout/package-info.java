/// A load of exactly-once transactions, with Kafka's Java clients and their default settings.
///
/// ```
///  OrderSource --> orders --> Worker (transactions) --> invoices --> Account (read_committed)
/// ```
///
/// An order has its number within the partition, and its due time. Its invoice has the same bytes
/// and the same partition. Latency runs from the order's due time until its invoice is read.
@NullMarked
package io.millrace.toolkit.load.checkout;

import org.jspecify.annotations.NullMarked;
