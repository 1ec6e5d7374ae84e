package io.millrace.linking.state;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkReport;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The operations that one cluster calls on another.
public final class PeerOperations {

  /// @param tierStore a hash of the caller's `tier.store`; empty if it has none
  public record Handshake(String name, String clusterId, boolean hasPrefix, String tierStore) {}

  /// @param epoch of the link of that name; 0 if there is none
  /// @param nameInUse the name belongs to a link that the caller cannot share
  /// @param mirrors the ids of topics that are mirrors themselves
  /// @param stalled the ids of read-only topics that no link is fetching
  /// @param foreign the ids of read-only topics whose link leads to a third cluster
  public record PeerInfo(
      int epoch,
      boolean nameInUse,
      boolean sharesTierStore,
      List<String> mirrors,
      List<String> stalled,
      List<String> foreign) {
    public static final PeerInfo NO_LINKS =
        new PeerInfo(0, false, false, List.of(), List.of(), List.of());
  }

  /// @param clusterId of the caller
  public record ReportRequest(String name, String clusterId) {}

  /// The state of the caller's link. It is repeated until the receiver has followed.
  ///
  /// @param link `remoteClusterId` is the receiver
  /// @param dryRun only checks that the receiver could follow
  public record Notice(Link link, String clusterId, List<String> topicIds, boolean dryRun) {}

  /// @param topics by topic id
  /// @param waitingFor null if the receiver has followed completely
  public record NoticeResult(Map<String, PeerTopic> topics, @Nullable String waitingFor) {}

  /// @param leaderEpoch above all epochs in which the receiver has written, once it is a mirror
  /// @param endOffsets by partition; final once the receiver is fenced and drained
  public record PeerTopic(int partitions, int leaderEpoch, List<Long> endOffsets) {}

  /// Needs no cluster ACL, because a link may have only read permissions on topics.
  public static final Operation<Handshake, PeerInfo> HANDSHAKE =
      peer("handshake", Handshake.class, new TypeReference<>() {}, null);

  public static final Operation<Notice, NoticeResult> NOTIFY =
      peer("notify", Notice.class, new TypeReference<>() {}, AclOperation.ALTER);

  /// The receiver's part of a report.
  public static final Operation<ReportRequest, LinkReport> REPORT =
      peer("report", ReportRequest.class, new TypeReference<>() {}, AclOperation.DESCRIBE);

  private PeerOperations() {}

  public static <Q, R> Operation<Q, R> peer(
      String name, Class<Q> request, TypeReference<R> response, @Nullable AclOperation acl) {
    return new Operation<>(
        "links/peer/" + name,
        1,
        Operation.Kind.INTERNAL,
        "",
        request,
        response,
        acl == null ? null : Operation.Permission.onCluster(acl));
  }
}
