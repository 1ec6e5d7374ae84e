package io.millrace.server.api.data;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.resource.ResourceType;

/// DeleteRecords, versions 0 to 2: raises the start of partitions that are led here, and answers
/// when no replica that counts can bring back what lies below ([RecordDeletion]).
public record DeleteRecordsHandler(ClusterTopics topics, Authorization authorization)
    implements ApiHandler<DeleteRecordsRequestData> {

  @Override
  public void handle(Request request, DeleteRecordsRequestData body, Responder out) {
    new RecordDeletion(
            topics,
            topic ->
                authorization.allows(
                    request.caller(), AclOperation.DELETE, ResourceType.TOPIC, topic),
            request.connection().loop(),
            out)
        .start(body);
  }
}
