package io.millrace.export.jmx;

import static io.millrace.export.jmx.BeanSet.key;

import io.millrace.runtime.metrics.Labels;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import org.jspecify.annotations.Nullable;

/// Maps metric families, by their default names, to Kafka's MBeans and value types. Immutable.
final class BeanTable {

  /// Adds a sample to its MBeans.
  interface Rule {
    void apply(BeanValues to, Labels labels, double value);
  }

  private static final DoubleFunction<Object> INT = value -> (int) value;
  private static final DoubleFunction<Object> LONG = value -> (long) value;
  private static final DoubleFunction<Object> DOUBLE = value -> value;

  /// The event loops serve all listeners, and appear as one network processor of each.
  private static final String PROCESSOR = ",networkProcessor=0";

  private final Map<String, Rule> rules = new HashMap<>();

  BeanTable() {
    topics();
    replicas();
    cleaner();
    metadata();
    network();
    quotas();
    gauges(
        "kafka.coordinator.group:type=GroupMetadataManager",
        LONG,
        "NumGroups NumGroupsStable NumGroupsEmpty NumGroupsDead NumGroupsPreparingRebalance"
            + " NumGroupsCompletingRebalance");
    attributes(
        "transaction-coordinator-metrics", "partition-load-time-avg partition-load-time-max");
    gauges("kafka.server:type=KafkaServer", value -> (byte) value, "BrokerState");
    gauges("kafka.server:type=KafkaServer", LONG, "linux-disk-read-bytes linux-disk-write-bytes");
  }

  @Nullable Rule of(String family) {
    return rules.get(family);
  }

  private void topics() {
    String type = "kafka.server:type=BrokerTopicMetrics";
    meters(type, "messages", "MessagesIn");
    meters(type, "bytes", "BytesIn BytesOut BytesRejected RemoteCopyBytes RemoteFetchBytes");
    meters(
        type,
        "requests",
        "TotalProduceRequests TotalFetchRequests FailedProduceRequests FailedFetchRequests"
            + " ProduceMessageConversions FetchMessageConversions RemoteCopyRequests"
            + " RemoteCopyErrors RemoteFetchRequests RemoteFetchErrors RemoteDeleteRequests"
            + " RemoteDeleteErrors BuildRemoteLogAuxStateRequests BuildRemoteLogAuxStateErrors");
    gauges(
        type,
        LONG,
        "RemoteCopyLagBytes RemoteCopyLagSegments RemoteDeleteLagBytes RemoteDeleteLagSegments"
            + " RemoteLogSizeBytes RemoteLogMetadataCount");
    // Kafka has only the totals, so dashboards sum these without a filter.
    for (String name : new String[] {"ReplicationBytesIn", "ReplicationBytesOut"}) {
      add(
          family(type, name) + "_total",
          (to, labels, value) -> {
            if (labels.isEmpty()) {
              to.beans().meter(type + ",name=" + name + "PerSec", "bytes", (long) value);
            }
          });
    }
  }

  private void replicas() {
    String type = "kafka.server:type=ReplicaManager";
    gauges(
        type,
        INT,
        "PartitionCount LeaderCount UnderReplicatedPartitions UnderMinIsrPartitionCount"
            + " AtMinIsrPartitionCount OfflineReplicaCount ReassigningPartitions ProducerIdCount"
            + " PartitionsWithLateTransactionsCount");
    meters(type, "shrinks", "IsrShrinks");
    meters(type, "expands", "IsrExpands");
    gauges("kafka.server:type=ReplicaFetcherManager", LONG, "MaxLag");
    gauges("kafka.server:type=ReplicaFetcherManager", DOUBLE, "MinFetchRate");
    gauges("kafka.server:type=ReplicaFetcherManager", INT, "FailedPartitionsCount");
    gauges("kafka.server:type=FetchSessionCache", INT, "NumIncrementalFetchSessions");
    meters("kafka.server:type=FetchSessionCache", "evictions", "IncrementalFetchSessionEvictions");
    gauges("kafka.log:type=LogManager", INT, "OfflineLogDirectoryCount");
    gauge(
        "millrace_log_directory_online",
        "kafka.log:type=LogManager,name=LogDirectoryOffline",
        online -> 1 - (int) online);
  }

  private void cleaner() {
    String manager = "kafka.log:type=LogCleanerManager";
    gauges(manager, INT, "max-dirty-percent uncleanable-partitions-count");
    gauges(manager, LONG, "time-since-last-run-ms uncleanable-bytes");
    String cleaner = "kafka.log:type=LogCleaner";
    gauges(cleaner, INT, "max-clean-time-secs max-compaction-delay-secs");
    // A failed compaction ends no thread: its log counts as uncleanable.
    gauge(family(cleaner, "max-clean-time-secs"), cleaner + ",name=DeadThreadCount", _ -> 0);
  }

  private void metadata() {
    gauges(
        "kafka.controller:type=KafkaController",
        INT,
        "ActiveBrokerCount FencedBrokerCount GlobalTopicCount GlobalPartitionCount"
            + " OfflinePartitionsCount PreferredReplicaImbalanceCount MetadataErrorCount");
    meters(
        "kafka.controller:type=ControllerStats",
        "elections",
        "UncleanLeaderElections ElectionFromEligibleLeaderReplicas");
    String loader = "kafka.server:type=MetadataLoader";
    gauges(loader, INT, "CurrentMetadataVersion");
    gauge("millrace_quorum_leader", loader + ",name=CurrentControllerId", INT);
    String broker = "kafka.server:type=broker-metadata-metrics";
    add(
        family(broker, "last-applied-record-offset"),
        (to, _, offset) -> {
          to.beans().attribute(broker, "last-applied-record-offset", (long) offset);
          // A metadata error stops the node.
          to.beans().attribute(broker, "metadata-load-error-count", 0L);
          to.beans().attribute(broker, "metadata-apply-error-count", 0L);
        });
    add(
        family(broker, "last-applied-record-timestamp"),
        (to, _, timeMs) -> {
          to.beans().attribute(broker, "last-applied-record-timestamp", (long) timeMs);
          to.beans().attribute(broker, "last-applied-record-lag-ms", to.wallMs() - (long) timeMs);
        });
    for (String name : "request response outgoing-byte incoming-byte".split(" ")) {
      add(
          family("kafka.server:type=raftchannelmetrics", name + "-total"),
          (to, _, value) ->
              to.beans()
                  .attribute("kafka.server:type=raft-channel-metrics", name + "-total", value));
    }
  }

  private void network() {
    gauges("kafka.network:type=RequestChannel", INT, "RequestQueueSize ResponseQueueSize");
    gauges("kafka.network:type=SocketServer", LONG, "MemoryPoolAvailable MemoryPoolUsed");
    gauges("kafka.server:type=DelayedOperationPurgatory", INT, "PurgatorySize");
    gauge(
        "kafka_server_delayedoperationpurgatory_purgatorysize",
        "kafka.server:type=DelayedOperationPurgatory,name=NumDelayedOperations",
        INT);
    String idle = "kafka_network_socketserver_networkprocessoravgidle_percent";
    gauge(idle, "kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent", DOUBLE);
    gauge(idle, "kafka.network:type=Processor,name=IdlePercent" + PROCESSOR, DOUBLE);
    fraction(
        "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
        "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
        "percent");
    fraction(
        "kafka_network_acceptor_acceptorblocked_percent",
        "kafka.network:type=Acceptor,name=AcceptorBlockedPercent",
        "blocked time");
    attributes(
        "socket-server-metrics",
        "connection-count connection-creation-total connection-creation-rate"
            + " connection-close-total connection-close-rate failed-authentication-total"
            + " failed-authentication-rate");
  }

  private void quotas() {
    for (String name : "byte-rate request-time tokens throttle-time".split(" ")) {
      add(
          family("kafka.server:type=quota", name),
          (to, labels, value) -> {
            String client =
                key("user", labels.get("user")) + key("client-id", labels.get("clientId"));
            to.beans()
                .attribute("kafka.server:type=" + labels.get("resource") + client, name, value);
          });
    }
  }

  /// @param names separated by spaces, here and below
  private void gauges(String type, DoubleFunction<Object> convert, String names) {
    for (String name : names.split(" ")) {
      gauge(family(type, name), type + ",name=" + name, convert);
    }
  }

  private void gauge(String family, String bean, DoubleFunction<Object> convert) {
    add(family, (to, labels, value) -> to.beans().gauge(bean + keys(labels), convert.apply(value)));
  }

  private void meters(String type, String eventType, String names) {
    for (String name : names.split(" ")) {
      String bean = type + ",name=" + name + "PerSec";
      add(
          family(type, name) + "_total",
          (to, labels, value) -> to.meter(bean, keys(labels), eventType, (long) value));
    }
  }

  private void fraction(String family, String bean, String eventType) {
    add(family, (to, labels, value) -> to.beans().fraction(bean + keys(labels), eventType, value));
  }

  private void attributes(String group, String names) {
    String bean = "kafka.server:type=" + group;
    for (String name : names.split(" ")) {
      add(
          family(bean, name),
          (to, labels, value) ->
              to.beans()
                  .attribute(
                      labels.isEmpty() ? bean : bean + keys(labels) + PROCESSOR, name, value));
    }
  }

  private void add(String family, Rule rule) {
    rules.merge(
        family,
        rule,
        (first, second) ->
            (to, labels, value) -> {
              first.apply(to, labels, value);
              second.apply(to, labels, value);
            });
  }

  /// The name that the JMX exporter's usual rules give a metric.
  private static String family(String type, String name) {
    return (type.replace(":type=", "_") + "_" + name)
        .replaceAll("\\W", "_")
        .toLowerCase(Locale.ROOT);
  }

  private static String keys(Labels labels) {
    StringBuilder keys = new StringBuilder();
    for (int i = 0; i < labels.size(); i++) {
      String name =
          switch (labels.name(i)) {
            case "clientid" -> "clientId";
            case "directory" -> "logDirectory";
            default -> labels.name(i);
          };
      keys.append(key(name, labels.value(i)));
    }
    return keys.toString();
  }
}
