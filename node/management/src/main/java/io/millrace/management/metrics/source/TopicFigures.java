package io.millrace.management.metrics.source;

import io.millrace.replication.traffic.TrafficBook;
import io.millrace.replication.traffic.TrafficTotals;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import java.util.function.ToLongFunction;

/// What went in and out, by topic and in total: Kafka's `BrokerTopicMetrics`, and how often the ISR
/// changed.
final class TopicFigures {

  private static final String PREFIX = "kafka_server_brokertopicmetrics_";

  private TopicFigures() {}

  static void write(MetricSink out, TrafficBook.Reading traffic) {
    write(out, traffic, "messagesin", "Records appended for clients.", TrafficTotals::recordsIn);
    write(out, traffic, "bytesin", "Bytes appended for clients.", TrafficTotals::bytesIn);
    write(out, traffic, "bytesout", "Bytes read by clients.", TrafficTotals::bytesOut);
    write(
        out,
        traffic,
        "replicationbytesout",
        "Bytes read by followers.",
        TrafficTotals::replicationBytesOut);
    write(
        out,
        traffic,
        "replicationbytesin",
        "Bytes copied from leaders.",
        TrafficTotals::replicationBytesIn);
    write(
        out,
        traffic,
        "totalproducerequests",
        "Produce requests, counted per partition.",
        TrafficTotals::produceRequests);
    write(
        out,
        traffic,
        "totalfetchrequests",
        "Fetch requests of clients and followers, counted per partition.",
        TrafficTotals::fetchRequests);
    write(
        out,
        traffic,
        "failedproducerequests",
        "Appends that were refused.",
        TrafficTotals::failedProduceRequests);
    write(
        out,
        traffic,
        "failedfetchrequests",
        "Reads that failed.",
        TrafficTotals::failedFetchRequests);
    write(
        out,
        traffic,
        "bytesrejected",
        "Bytes of batches above max.message.bytes.",
        TrafficTotals::bytesRejected);
    none(out, "producemessageconversions");
    none(out, "fetchmessageconversions");
    out.meter("kafka_server_replicamanager_isrshrinks", "ISR shrinks of leader partitions.")
        .sample(traffic.all().isrShrinks());
    out.meter("kafka_server_replicamanager_isrexpands", "ISR expansions of leader partitions.")
        .sample(traffic.all().isrExpands());
  }

  /// The sum of this process, without a label, and then each topic that has partitions here.
  private static void write(
      MetricSink out,
      TrafficBook.Reading traffic,
      String name,
      String help,
      ToLongFunction<TrafficTotals> of) {
    out.meter(PREFIX + name, help);
    out.sample(of.applyAsLong(traffic.all()));
    traffic.byTopic().forEach((topic, sum) -> out.sample(of.applyAsLong(sum), "topic", topic));
  }

  private static void none(MetricSink out, String name) {
    out.family(
            out.names().meter(PREFIX + name),
            Kind.COUNTER,
            "Always 0: message formats that need conversion are not supported.")
        .sample(0);
  }
}
