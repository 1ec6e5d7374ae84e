package io.millrace.admin.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.plan.Consent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations on cluster links. Changes go to the cluster that has the mirror topics.
public final class LinkOperations {
  /// @param accept the risks that a change may take
  /// @param timeoutMs after which the brokers cancel `promote` or `reverse`. Null sets no limit,
  ///   and is omitted, since earlier releases reject unknown parameters
  public record LinkName(
      String name,
      List<String> accept,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long timeoutMs)
      implements Consent {
    public LinkName(String name, List<String> accept) {
      this(name, accept, null);
    }

    public LinkName(String name) {
      this(name, List.of());
    }
  }

  /// @param name null for all links
  public record LinkQuery(@Nullable String name) {}

  public static final Operation<LinkSpec, LinkPlan> CREATE =
      Operation.change(
          "links/create",
          "Mirrors topics of a remote cluster.",
          LinkSpec.class,
          new TypeReference<>() {});

  public static final Operation<LinkName, LinkPlan> PAUSE = change("pause", "Pauses mirroring.");

  public static final Operation<LinkName, LinkPlan> RESUME =
      change("resume", "Resumes mirroring, or cancels a planned switch.");

  public static final Operation<LinkName, LinkPlan> DELETE =
      change("delete", "Deletes a link and keeps its topics.");

  public static final Operation<LinkName, LinkPlan> PROMOTE =
      change("promote", "Makes the mirror writable after it has copied everything.");

  public static final Operation<LinkName, LinkPlan> REVERSE =
      change("reverse", "Exchanges the roles of source and mirror without loss.");

  public static final Operation<LinkName, LinkPlan> FAILOVER =
      change("failover", "Makes the mirror writable without waiting for the source.");

  public static final Operation<LinkQuery, List<LinkStatus>> STATUS =
      Operation.status(
          "links/status",
          "State, lag and RPO of cluster links.",
          LinkQuery.class,
          new TypeReference<>() {});

  public static final Operation<LinkQuery, List<MirrorStatus>> MIRRORS =
      Operation.status(
          "links/mirrors",
          "The clusters that mirror this one.",
          LinkQuery.class,
          new TypeReference<>() {});

  public static final Operation<LinkName, LinkReport> REPORT =
      Operation.status(
          "links/report",
          "The records that failovers have moved to side topics.",
          LinkName.class,
          new TypeReference<>() {});

  /// @param topics those that will no longer need the lease in this cluster
  public record LeasePlan(String name, List<String> topics) {}

  public static final Operation<LinkName, LeasePlan> DROP_LEASE =
      Operation.change(
          "links/drop-lease",
          "Lets this cluster write or fail over without the lease.",
          LinkName.class,
          new TypeReference<>() {});

  private LinkOperations() {}

  private static Operation<LinkName, LinkPlan> change(String verb, String summary) {
    return Operation.change("links/" + verb, summary, LinkName.class, new TypeReference<>() {});
  }
}
