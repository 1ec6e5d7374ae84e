package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/// The operations that collect one report from each broker.
public final class BrokerReports {

  public static final Operation<NoParameters, ClusterReport<TrafficReport>> TRAFFIC =
      Operation.status(
          "traffic",
          "Records and bytes produced (in) and fetched (out) since each broker's start.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<Topics, ClusterReport<List<LedPartition>>> PARTITIONS =
      Operation.status(
          "partitions",
          "Log start offset, high watermark and size of partitions, by leader.",
          Topics.class,
          new TypeReference<>() {});

  public static final Operation<Topics, ClusterReport<List<LedPartition>>> OWN_PARTITIONS =
      Operation.filtered(
          "own-partitions",
          "The same as partitions, for a caller that may describe only topics.",
          Topics.class,
          new TypeReference<>() {});

  public static final Operation<Topics, ClusterReport<List<ReaderPlace>>> FETCH_POSITIONS =
      Operation.status(
          "fetch-positions",
          "The offsets that consumers are fetching.",
          Topics.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<CoordinatedGroup>>> GROUPS =
      Operation.status(
          "groups",
          "Groups and their committed offsets, by coordinator.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<TieredPartition>>> TIERED =
      Operation.status(
          "tiered-partitions",
          "Remote size and store failures of tiered partitions, by leader.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<CorruptRange>>> CORRUPT =
      Operation.status(
          "corrupt-records",
          "Corrupt offset ranges that have not been repaired.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<MissingLog>>> MISSING_LOGS =
      Operation.status(
          "missing-logs",
          "Replicas that are offline because their log was not found at startup.",
          NoParameters.class,
          new TypeReference<>() {});

  public static final Operation<NoParameters, ClusterReport<List<ReplicaConflict>>> CONFLICTS =
      Operation.status(
          "replica-conflicts",
          "Elected replicas that wait for a log comparison, and committed records that were truncated.",
          NoParameters.class,
          new TypeReference<>() {});

  /// Requires ALTER, because the events name resources regardless of the caller's other ACLs.
  public static final Operation<AuditTail.Request, ClusterReport<AuditTail>> AUDIT_CHANGES =
      new Operation<>(
          "audit-changes",
          1,
          Operation.Kind.READ,
          "The newest MiB of change events in each broker's audit files.",
          AuditTail.Request.class,
          new TypeReference<>() {},
          Operation.Permission.onCluster(AclOperation.ALTER));

  public record Topics(@JsonPropertyDescription("Default: all topics.") List<String> topic) {}

  private BrokerReports() {}
}
