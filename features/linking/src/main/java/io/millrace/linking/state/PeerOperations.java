package io.millrace.linking.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The operations that one cluster calls on another. Earlier releases reject unknown fields in a
/// request, so they get null for the fields of the ledger.
public final class PeerOperations {
  private static final int MAX_ID_LENGTH = 255;
  private static final Pattern TOPIC_ID = Pattern.compile("[\\w-]{22}");

  /// @param tierStore a hash of the caller's `tier.store`; empty if it has none
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Handshake(
      String name,
      String clusterId,
      boolean hasPrefix,
      String tierStore,
      @Nullable String incarnation) {
    public ClusterIdentity caller() {
      return new ClusterIdentity(clusterId, incarnation, null);
    }
  }

  /// @param epoch of the link of that name; 0 if there is none
  /// @param nameInUse the name belongs to a link that the caller cannot share
  /// @param mirrors the ids of topics that are mirrors themselves
  /// @param stalled the ids of read-only topics that no link is fetching
  /// @param foreign the ids of read-only topics whose link leads to a third cluster
  /// @param claimed the ids of topics that a link has made writable, or is failing over
  /// @param linked the ids of the topics of all links; null from a cluster without links, or before
  ///   release 0.6
  /// @param claim null unless the receiver has this link with the caller
  /// @param newCopies see [NewCopy]; by topic id and partition, and null if there is none
  /// @param mirrorsOfCaller the ids of mirrors whose source is the caller; null if there is none
  public record PeerInfo(
      int epoch,
      boolean nameInUse,
      boolean sharesTierStore,
      List<String> mirrors,
      List<String> stalled,
      List<String> foreign,
      List<String> claimed,
      @Nullable List<String> linked,
      @Nullable Claim claim,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable Map<String, Long> newCopies,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> mirrorsOfCaller) {
    public static final PeerInfo NO_LINKS =
        new PeerInfo(
            0, false, false, List.of(), List.of(), List.of(), List.of(), null, null, null, null);

    public PeerInfo requireSupportedRelease() {
      if (linked == null) {
        throw new InvalidRequestException(
            "The remote cluster runs a release that is too old for this one. Upgrade it to 0.8 or later.");
      }
      return this;
    }
  }

  /// @param clusterId of the caller
  public record ReportRequest(String name, String clusterId) {}

  /// The state of the caller's link. It is repeated until the receiver has followed.
  ///
  /// @param link `remoteClusterId` is the receiver
  /// @param dryRun only checks that the receiver could follow
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Notice(
      Link link, String clusterId, List<String> topicIds, boolean dryRun, @Nullable Claim claim) {
    public Claim sender() {
      return claim != null
          ? claim
          : Claim.withoutLedger(ClusterIdentity.of(clusterId), link.state(), link.epoch());
    }
  }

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

  /// A remote definition is stored, so it must be as complete and valid as one from an operator.
  public static void validate(Link link, @Nullable ClusterIdentity sender, List<String> topicIds) {
    LinkSpec spec = link.spec();
    boolean valid =
        spec != null
            && link.state() != null
            && spec.equals(RequestParser.parse(LinkSpec.class, ApiJson.write(spec)))
            && spec.name().matches(Link.NAME_PATTERN)
            && link.remoteClusterId() != null
            && link.remoteClusterId().length() <= MAX_ID_LENGTH
            && sender != null
            && sender.clusterId() != null
            && sender.qualifiedId().length() <= MAX_ID_LENGTH
            && topicIds.stream().allMatch(TOPIC_ID.asMatchPredicate());
    if (!valid) {
      throw new InvalidRequestException("Malformed notice.");
    }
  }
}
