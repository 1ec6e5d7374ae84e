package io.millrace.simulation.work;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/// The work per batch with three replicas and two readers: one request at a time, and under a
/// steady load of many clients.
final class BatchLoad {

  private static final int PARTITIONS = 30;
  private static final int SAMPLES = 300;
  private static final int CLIENTS = 200;

  /// 2,000 batches a second.
  private static final long MEAN_INTERVAL_NANOS = 500_000;

  private BatchLoad() {}

  static void run(List<String> arguments) {
    MeteredCluster cluster = new MeteredCluster(3, 2, 50_000, Map.of());
    List<TopicIdPartition> partitions = cluster.createOnFirstBroker("events", PARTITIONS);
    Client leader = cluster.connect(1);
    Producer producer = new Producer(cluster, 1);
    new Reader(cluster, cluster.connect(1), partitions);
    new Reader(cluster, cluster.connect(1), partitions);
    cluster.drain();

    Runnable many =
        () -> {
          producer.send(leader, partitions);
          cluster.drain();
        };
    int[] next = {0};
    Runnable one =
        () -> {
          producer.send(leader, List.of(partitions.get(next[0]++ % PARTITIONS)));
          cluster.drain();
        };
    new Samples("warm-up", 1).take(20, many).take(2 * PARTITIONS, one);
    new Samples("one-batch", 1).take(SAMPLES, one).print();
    new Samples("many-batches", PARTITIONS).take(SAMPLES / 3, many).print();

    List<Client> connections = Stream.generate(() -> cluster.connect(1)).limit(CLIENTS).toList();
    Random random = new Random(1);
    Runnable steady =
        () -> {
          for (Client connection : connections) {
            producer.send(connection, List.of(partitions.get(next[0]++ % PARTITIONS)));
            cluster.runFor((long) (MEAN_INTERVAL_NANOS * random.nextExponential()));
          }
          cluster.drain();
        };
    new Samples("warm-up", 1).take(1, steady);
    new Samples("steady", CLIENTS).take(10, steady).print();

    TransactionLoad.run();
  }
}
