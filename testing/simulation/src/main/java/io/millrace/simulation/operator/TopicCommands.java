package io.millrace.simulation.operator;

import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.model.ClusterView;
import io.millrace.simulation.scenario.Words;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.ResourceType;

/// Kafka's requests that change a topic.
public final class TopicCommands {
  private static final String SETTING =
      "topic=TOPIC set="
          + String.join(
              "|",
              "retention.ms=7",
              "retention.ms=" + Long.MAX_VALUE,
              "retention.ms=-2",
              "retention.bytes=0",
              "cleanup.policy=compact",
              "cleanup.policy=delete",
              "segment.ms=200",
              "flush.messages=1",
              "write.caching=true",
              "write.caching=false",
              "max.message.bytes=0",
              "min.insync.replicas=" + Integer.MAX_VALUE,
              "compression.type=gzip",
              "message.timestamp.type=LogAppendTime",
              "remote.storage.enable=true",
              "remote.storage.enable=false");
  private static final String PARTITION = "topic=TOPIC partition=0|1|2|3";

  private TopicCommands() {}

  static List<Command> all() {
    return List.of(
        Command.of(
            ApiKeys.CREATE_TOPICS,
            2,
            "topic=TOPIC|TOPIC|TOPIC.diverged partitions=4|4|5|0|" + Integer.MAX_VALUE,
            call -> AdminRequests.create(call.topic(), call.options.integer("partitions"), -1)),
        Command.of(
            ApiKeys.DELETE_TOPICS,
            2,
            "topic=TOPIC|TOPIC.diverged",
            call -> AdminRequests.delete(call.topic())),
        Command.of(
            ApiKeys.CREATE_PARTITIONS,
            3,
            "topic=TOPIC partitions=5|6|7|1|" + Integer.MAX_VALUE,
            call -> AdminRequests.grow(call.topic(), call.options.integer("partitions"))),
        Command.of(
            ApiKeys.DELETE_RECORDS,
            5,
            PARTITION + " offset=-1|-1|-1|10|-2|" + Long.MAX_VALUE,
            TopicCommands::trim),
        Command.of(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            6,
            SETTING,
            call ->
                ShareRequests.configure(
                    ConfigResource.Type.TOPIC, call.topic(), call.options.text("set"))),
        Command.of(ApiKeys.ALTER_CONFIGS, 2, SETTING, TopicCommands::replaceSettings),
        Command.of(
            ApiKeys.ELECT_LEADERS,
            2,
            PARTITION + " type=preferred|unclean",
            call ->
                AdminRequests.elect(
                    Words.one(ElectionType.class, call.options.text("type")),
                    call.topic(),
                    call.partition().partition())),
        Command.of(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            3,
            PARTITION + " replicas=3,2,1|2,3,1|1,2|3,1|1,1|99",
            call ->
                AdminRequests.reassign(
                    call.topic(),
                    call.partition().partition(),
                    Stream.of(call.options.text("replicas").split(","))
                        .map(Integer::valueOf)
                        .toList())),
        Command.of(
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            1,
            PARTITION + " path=/data|/data1|/missing",
            call -> AdminRequests.move(call.partition(), call.options.text("path"))),
        Command.of(ApiKeys.CREATE_ACLS, 1, "topic=TOPIC", call -> grant(call.topic())),
        Command.of(
            ApiKeys.DELETE_ACLS,
            3,
            "topic=TOPIC",
            call ->
                new DeleteAclsRequestData()
                    .setFilters(
                        List.of(
                            DeleteAclsRequest.deleteAclsFilter(acl(call.topic()).toFilter())))));
  }

  private static ApiMessage trim(Call call) {
    return AdminRequests.trim(call.partition(), call.options.number("offset")).setTimeoutMs(5_000);
  }

  private static ApiMessage replaceSettings(Call call) {
    String[] setting = call.options.text("set").split("=", 2);
    var config =
        new AlterConfigsRequest.Config(
            List.of(new AlterConfigsRequest.ConfigEntry(setting[0], setting[1])));
    return new AlterConfigsRequest.Builder(
            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, call.topic()), config), false)
        .build()
        .data();
  }

  public static ApiMessage grant(String topic) {
    return AdminRequests.grant(acl(topic));
  }

  private static AclBinding acl(String topic) {
    return AdminRequests.allow(ClusterView.PRINCIPAL, AclOperation.READ, ResourceType.TOPIC, topic);
  }
}
