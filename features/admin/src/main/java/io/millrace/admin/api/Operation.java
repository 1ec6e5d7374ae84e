package io.millrace.admin.api;

import com.fasterxml.jackson.core.type.TypeReference;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The contract of one management operation. Within a version, a request may gain optional fields
/// and a response may gain fields. Any other change requires a new version.
///
/// @param <Q> the request, a record
/// @param <R> the response; for a change, its plan
public record Operation<Q, R>(
    String name,
    int version,
    Kind kind,
    String summary,
    Class<Q> request,
    TypeReference<R> response,
    @Nullable Permission<Q> permission) {

  /// No topic name contains a slash, so these paths cannot collide with topics.
  public static final String PREFIX = "/millrace/";

  public enum Kind {
    /// Changes nothing.
    READ,
    /// A read whose response contains parts of records, such as keys.
    READ_RECORDS,
    /// Is planned, then applied under a change id, and audited.
    CHANGE,
    /// Between brokers only.
    INTERNAL
  }

  /// The ACL that a caller needs.
  ///
  /// @param resource extracts the resource name from the request
  public record Permission<Q>(
      AclOperation operation, ResourceType type, Function<Q, String> resource) {

    public static <Q> Permission<Q> onCluster(AclOperation operation) {
      return new Permission<>(operation, ResourceType.CLUSTER, _ -> Resource.CLUSTER_NAME);
    }
  }

  /// The request of an operation without parameters.
  public record NoParameters() {}

  /// A read that requires DESCRIBE on the cluster.
  public static <Q, R> Operation<Q, R> status(
      String name, String summary, Class<Q> request, TypeReference<R> response) {
    return new Operation<>(
        name,
        1,
        Kind.READ,
        summary,
        request,
        response,
        Permission.onCluster(AclOperation.DESCRIBE));
  }

  /// A read without an ACL of its own. Its handler returns only what the caller may see.
  public static <Q, R> Operation<Q, R> filtered(
      String name, String summary, Class<Q> request, TypeReference<R> response) {
    return new Operation<>(name, 1, Kind.READ, summary, request, response, null);
  }

  /// A change that requires ALTER on the cluster.
  public static <Q, R> Operation<Q, R> change(
      String name, String summary, Class<Q> request, TypeReference<R> plan) {
    return new Operation<>(
        name, 1, Kind.CHANGE, summary, request, plan, Permission.onCluster(AclOperation.ALTER));
  }

  /// A call between brokers, which requires CLUSTER_ACTION.
  public static <Q, R> Operation<Q, R> internal(
      String name, Class<Q> request, TypeReference<R> response) {
    return new Operation<>(
        name,
        1,
        Kind.INTERNAL,
        "",
        request,
        response,
        Permission.onCluster(AclOperation.CLUSTER_ACTION));
  }

  /// The internal variant that a broker answers from its own state only.
  public Operation<Q, R> local() {
    return new Operation<>(
        name + "/local",
        version,
        Kind.INTERNAL,
        summary,
        request,
        response,
        Permission.onCluster(AclOperation.CLUSTER_ACTION));
  }

  /// The HTTP path, and the resource name on the Kafka port.
  public String path() {
    return PREFIX + "v" + version + "/" + name;
  }
}
