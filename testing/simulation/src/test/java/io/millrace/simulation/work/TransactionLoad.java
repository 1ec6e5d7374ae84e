package io.millrace.simulation.work;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// The work per small transaction with three replicas: one record and one offset. The partition's
/// leader, the transaction's coordinator and the group's coordinator are three different brokers.
final class TransactionLoad {

  private static final int SAMPLES = 100;
  private static final byte[] INVOICE = new byte[250];

  private final MeteredCluster cluster = new MeteredCluster(3, 2, 50_000, Map.of());
  private final TopicIdPartition partition = cluster.createOnFirstBroker("invoices", 1).getFirst();
  private final String transactionalId = idAt(2, CoordinatorType.TRANSACTION);
  private final String group = idAt(3, CoordinatorType.GROUP);
  private final Client leader = cluster.connect(1);
  private final Client coordinator = cluster.connect(2);
  private final Client groupCoordinator = cluster.connect(3);
  private long producerId;
  private short epoch;
  private long offset;

  private TransactionLoad() {}

  static void run() {
    var load = new TransactionLoad();
    load.initProducer();
    new Samples("warm-up", 1).take(SAMPLES / 2, load::commitOneOrder);
    new Samples("transaction", 1).take(SAMPLES, load::commitOneOrder).print();
  }

  /// An id whose coordinator is this broker. The first request creates the coordinators' topic.
  private String idAt(int broker, CoordinatorType type) {
    Client client = cluster.connect(1).lenient();
    for (int number = 0; ; number++) {
      String id = "worker-" + number;
      var request =
          new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(id));
      var found = cluster.call(client, request, FindCoordinatorResponseData.class).coordinators();
      cluster.runFor(1_000 * MeteredCluster.MILLISECOND);
      if (found.getFirst().nodeId() == broker) {
        return id;
      }
    }
  }

  private void initProducer() {
    var request =
        new InitProducerIdRequestData()
            .setTransactionalId(transactionalId)
            .setTransactionTimeoutMs(60_000);
    Client retrying = cluster.connect(2).lenient();
    InitProducerIdResponseData response;
    do {
      response = cluster.call(retrying, request, InitProducerIdResponseData.class);
    } while (response.errorCode() != 0);
    producerId = response.producerId();
    epoch = response.producerEpoch();
  }

  private void commitOneOrder() {
    cluster.call(leader, produce(), ProduceResponseData.class);
    cluster.call(groupCoordinator, commitOffset(), TxnOffsetCommitResponseData.class);
    var commit =
        new EndTxnRequestData()
            .setTransactionalId(transactionalId)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setCommitted(true);
    epoch = cluster.call(coordinator, commit, EndTxnResponseData.class).producerEpoch();
  }

  private ProduceRequestData produce() {
    var record = new SimpleRecord(cluster.wallMs(), INVOICE);
    var topic = new TopicProduceData().setTopicId(partition.topicId());
    topic
        .partitionData()
        .add(
            new PartitionProduceData()
                .setRecords(
                    MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producerId, epoch, 0, record)));
    var request =
        new ProduceRequestData()
            .setTransactionalId(transactionalId)
            .setAcks((short) -1)
            .setTimeoutMs(30_000);
    request.topicData().add(topic);
    return request;
  }

  private TxnOffsetCommitRequestData commitOffset() {
    var topic = new TxnOffsetCommitRequestTopic().setTopicId(partition.topicId());
    topic.partitions().add(new TxnOffsetCommitRequestPartition().setCommittedOffset(++offset));
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(transactionalId)
        .setGroupId(group)
        .setProducerId(producerId)
        .setProducerEpoch(epoch)
        .setTopics(List.of(topic));
  }
}
