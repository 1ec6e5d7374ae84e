package io.millrace.console.access;

import io.millrace.console.call.CallTrace;
import io.millrace.console.call.RefusalLog;
import io.millrace.management.audit.RefusedRequest;
import io.millrace.server.NodeView;
import java.net.InetAddress;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Writes refused HTTP calls to the node's audit log, if it has one.
public record AuditedRefusals(NodeView node) implements RefusalLog {

  @Override
  public void refused(
      @Nullable KafkaPrincipal user,
      InetAddress address,
      String call,
      CallTrace.@Nullable Denial denial,
      String why) {
    ApiKeys api = equivalent(call);
    var event =
        new RefusedRequest(
            user == null ? null : user.toString(),
            null,
            address.getHostAddress(),
            NodeRights.LISTENER.value(),
            NodeRights.CLIENT,
            api == null ? call : api.name,
            denial == null ? null : denial.operation().name(),
            denial == null ? null : denial.type().name(),
            denial == null ? null : denial.name(),
            call,
            denial == null ? why : null);
    node.audit().ifPresent(audit -> audit.refused(event));
  }

  /// The request that a Kafka client would send for the same purpose, so that one search of the
  /// audit log finds both. Null if there is none.
  private static @Nullable ApiKeys equivalent(String call) {
    return switch (call.replaceFirst("^(plan|do)/", "")) {
      case "topic", "topics" -> ApiKeys.METADATA;
      case "topic/settings", "broker/settings" -> ApiKeys.DESCRIBE_CONFIGS;
      case "group" -> ApiKeys.DESCRIBE_GROUPS;
      case "groups" -> ApiKeys.LIST_GROUPS;
      case "access" -> ApiKeys.DESCRIBE_ACLS;
      case "message", "messages", "messages/export" -> ApiKeys.FETCH;
      case "send", "send-back" -> ApiKeys.PRODUCE;
      case "create-topic" -> ApiKeys.CREATE_TOPICS;
      case "delete-topic" -> ApiKeys.DELETE_TOPICS;
      case "empty-topic" -> ApiKeys.DELETE_RECORDS;
      case "delete-group" -> ApiKeys.DELETE_GROUPS;
      case "add-acl" -> ApiKeys.CREATE_ACLS;
      case "delete-acl" -> ApiKeys.DELETE_ACLS;
      case "add-user", "set-password", "delete-user" -> ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
      case "set-quota" -> ApiKeys.ALTER_CLIENT_QUOTAS;
      case "set", "set-broker" -> ApiKeys.INCREMENTAL_ALTER_CONFIGS;
      case "reset-group" -> ApiKeys.OFFSET_COMMIT;
      default -> null;
    };
  }
}
