package io.millrace.sharing.feature;

import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.LeaderHints;
import io.millrace.security.Authorization;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.session.PartitionId;
import io.millrace.sharing.session.ShareRequest;
import io.millrace.sharing.session.ShareService;
import io.millrace.sharing.window.Acknowledgement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Validates and authorizes ShareFetch and ShareAcknowledge.
///
/// @param maxFetchBytes the broker's `fetch.max.bytes`
public record ShareFetchHandlers(
    ShareService service,
    Partitions hosted,
    Supplier<MetadataImage> image,
    Authorization authorization,
    IntSupplier maxFetchBytes) {
  private static final int MAX_MEMBER_ID_LENGTH = 36;
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  public void fetch(Request request, ShareFetchRequestData body, Responder out) {
    admit(request, body.groupId(), body.memberId());
    if (body.isRenewAck()
        && (body.maxWaitMs() | body.minBytes() | body.maxBytes() | body.maxRecords()) != 0) {
      throw new InvalidRequestException("A fetch that renews locks must not request records.");
    }
    if (body.shareAcquireMode() != BATCH_OPTIMIZED && body.shareAcquireMode() != RECORD_LIMIT) {
      throw new InvalidRequestException("Unknown acquire mode " + body.shareAcquireMode());
    }
    Map<PartitionId, List<Acknowledgement>> partitions = new LinkedHashMap<>();
    for (var topic : body.topics()) {
      for (var partition : topic.partitions()) {
        var batches = batches(partitions, topic.topicId(), partition.partitionIndex());
        partition.acknowledgementBatches().forEach(it -> batches.add(Acknowledgement.of(it)));
      }
    }
    List<PartitionId> forgotten = new ArrayList<>();
    for (var topic : body.forgottenTopicsData()) {
      topic.partitions().forEach(index -> forgotten.add(new PartitionId(topic.topicId(), index)));
    }
    int maxBytes =
        Math.min(
            body.maxBytes(),
            Math.min(maxFetchBytes.getAsInt(), request.connection().maxFetchBytes()));
    var fetch =
        new ShareRequest.Fetch(
            body.maxWaitMs(),
            Math.min(body.minBytes(), maxBytes),
            maxBytes,
            body.maxRecords(),
            body.shareAcquireMode() == RECORD_LIMIT,
            forgotten);
    service.handle(
        new ShareRequest(
            request,
            body.groupId(),
            body.memberId(),
            body.shareSessionEpoch(),
            body.isRenewAck(),
            partitions,
            fetch,
            mayRead(request),
            response -> out.respond(ShareResponses.fetch(response, hints(request)))));
  }

  public void acknowledge(Request request, ShareAcknowledgeRequestData body, Responder out) {
    admit(request, body.groupId(), body.memberId());
    Map<PartitionId, List<Acknowledgement>> partitions = new LinkedHashMap<>();
    for (var topic : body.topics()) {
      for (var partition : topic.partitions()) {
        var batches = batches(partitions, topic.topicId(), partition.partitionIndex());
        partition.acknowledgementBatches().forEach(it -> batches.add(Acknowledgement.of(it)));
      }
    }
    service.handle(
        new ShareRequest(
            request,
            body.groupId(),
            body.memberId(),
            body.shareSessionEpoch(),
            body.isRenewAck(),
            partitions,
            null,
            mayRead(request),
            response -> out.respond(ShareResponses.acknowledge(response, hints(request)))));
  }

  private void admit(Request request, @Nullable String group, @Nullable String member) {

    if (group == null || group.isEmpty()) {
      throw new InvalidRequestException("The group id is missing.");
    }
    if (!authorization.allows(request.caller(), AclOperation.READ, ResourceType.GROUP, group)) {
      throw GroupAuthorizationException.forGroupId(group);
    }
    if (member == null || member.isEmpty() || member.length() > MAX_MEMBER_ID_LENGTH) {
      throw new InvalidRequestException("The member id must have 1 to 36 characters.");
    }
  }

  private static List<Acknowledgement> batches(
      Map<PartitionId, List<Acknowledgement>> partitions, Uuid topicId, int index) {
    if (partitions.size() > ShareLimits.PARTITIONS_PER_SESSION) {
      throw Errors.SHARE_SESSION_LIMIT_REACHED.exception();
    }
    return partitions.computeIfAbsent(new PartitionId(topicId, index), _ -> new ArrayList<>());
  }

  private Predicate<String> mayRead(Request request) {
    return topic ->
        authorization.allows(request.caller(), AclOperation.READ, ResourceType.TOPIC, topic);
  }

  private LeaderHints hints(Request request) {
    return new LeaderHints(image.get(), hosted.table(), request.listenerName());
  }
}
