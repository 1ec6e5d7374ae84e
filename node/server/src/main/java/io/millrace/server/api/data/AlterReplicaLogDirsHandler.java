package io.millrace.server.api.data;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.Partitions;
import io.millrace.security.Authorization;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// AlterReplicaLogDirs, versions 1 to 2: begins moves of this broker's replicas between its log
/// directories. How far they are, DescribeLogDirs tells.
public record AlterReplicaLogDirsHandler(Partitions partitions, Authorization authorization)
    implements ApiHandler<AlterReplicaLogDirsRequestData> {

  @Override
  public void handle(Request request, AlterReplicaLogDirsRequestData body, Responder out) {
    authorization.requireOnCluster(request.caller(), AclOperation.ALTER);
    out.respond(answer(body));
  }

  private AlterReplicaLogDirsResponseData answer(AlterReplicaLogDirsRequestData body) {
    Map<String, AlterReplicaLogDirTopicResult> results = new LinkedHashMap<>();
    for (AlterReplicaLogDir directory : body.dirs()) {
      for (AlterReplicaLogDirTopic topic : directory.topics()) {
        AlterReplicaLogDirTopicResult result =
            results.computeIfAbsent(
                topic.name(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name));
        for (int index : topic.partitions()) {
          Errors error =
              partitions
                  .moves()
                  .request(
                      partitions.table(),
                      new TopicPartition(topic.name(), index),
                      directory.path());
          result
              .partitions()
              .add(
                  new AlterReplicaLogDirPartitionResult()
                      .setPartitionIndex(index)
                      .setErrorCode(error.code()));
        }
      }
    }
    return new AlterReplicaLogDirsResponseData().setResults(List.copyOf(results.values()));
  }
}
