package io.millrace.management.hot;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.security.Caller;
import io.millrace.spi.management.OperationDispatcher;
import io.millrace.spi.management.ReadAdapter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;

/// Serves `hot-topics` in the form that the commands of release 0.8 request. Without it, their
/// `health --strict` could never pass.
public record HotTopicsAlias(OperationDispatcher dispatcher) implements ReadAdapter.Read {
  public static final String RESOURCE = "/traffic";

  @Override
  public CompletionStage<List<DescribeConfigsResourceResult>> start(Caller caller) {
    return dispatcher
        .read(caller, TrafficOperations.HOT, new Operation.NoParameters())
        .thenApply(hot ->
            figures(hot.topics()).entrySet().stream()
                .map(it -> KafkaTransport.entry(it.getKey(), it.getValue().toString()))
                .toList());
  }

  static Map<String, Long> figures(List<TopicTraffic> topics) {
    Map<String, Long> figures = new LinkedHashMap<>();
    for (TopicTraffic topic : topics) {
      figures.put(topic.topic() + "/partitions", (long) topic.partitions());
      for (PartitionTraffic partition : topic.known()) {
        String prefix = topic.topic() + "/" + partition.partition() + "/";
        figures.put(prefix + "in", partition.bytesIn());
        figures.put(prefix + "size", partition.size());
        figures.put(prefix + "sampled", partition.sampled());
        figures.put(prefix + "error", partition.error());
        partition
            .keys()
            .forEach(it -> figures.put(prefix + "key/" + it.key().encoded(), it.bytes()));
      }
    }
    return figures;
  }
}
