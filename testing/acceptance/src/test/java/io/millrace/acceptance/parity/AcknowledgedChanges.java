package io.millrace.acceptance.parity;

import static io.millrace.acceptance.harness.Clients.get;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/// The acknowledged admin calls that no later call has replaced.
final class AcknowledgedChanges {
  private final Map<String, AdminCall> byTarget = new ConcurrentHashMap<>();

  /// A call replaces an earlier one even if it fails, because it may have been applied.
  void sent(AdminCall call) {
    byTarget.remove(target(call));
  }

  void acknowledged(AdminCall call) {
    byTarget.put(target(call), call);
  }

  /// The calls whose effect the cluster does not show.
  List<AdminCall> missing(Admin admin) {
    return byTarget.values().stream().filter(call -> !isApplied(call, admin)).toList();
  }

  private static String target(AdminCall call) {
    return switch (call) {
      case AdminCall.Create it -> it.topic();
      case AdminCall.Delete it -> it.topic();
      case AdminCall.Grow it -> it.topic() + " partitions";
      case AdminCall.Configure it -> it.topic() + " " + it.key();
      case AdminCall.Move it -> it.topic() + " " + it.partition();
    };
  }

  private static boolean isApplied(AdminCall call, Admin admin) {
    return switch (call) {
      case AdminCall.Create it -> get(admin.listTopics().names()).contains(it.topic());
      // A consumer's metadata request can create the topic again, with only one partition.
      case AdminCall.Delete it ->
          !get(admin.listTopics().names()).contains(it.topic())
              || partitions(it.topic(), admin).size() == 1;
      case AdminCall.Grow it -> partitions(it.topic(), admin).size() == it.partitions();
      case AdminCall.Configure it -> {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, it.topic());
        var config = get(admin.describeConfigs(List.of(resource)).all()).get(resource);
        yield it.value().equals(config.get(it.key()).value());
      }
      case AdminCall.Move it -> {
        List<Node> replicas = partitions(it.topic(), admin).get(it.partition()).replicas();
        yield replicas.stream().map(Node::id).toList().equals(it.replicas());
      }
    };
  }

  private static List<TopicPartitionInfo> partitions(String topic, Admin admin) {
    return get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions();
  }
}
