package io.millrace.acceptance.wire;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Software;
import io.millrace.server.rights.AskedCluster;
import io.millrace.server.rights.RightsTable.Listener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.ResourceType;

/// A real node with real ACLs. Everybody may do everything; each set of rights that somebody lacks
/// has a loopback address, from which those rights are denied.
final class RightsNode extends AskedCluster {

  private static final String HOME = "127.0.0.1";

  private final NodeProcess node = NodeProcess.single(1);
  private final Software software;
  private final Map<String, String> addresses = new HashMap<>();

  /// That are open, by client and listener.
  private final Map<String, Connection> connections = new HashMap<>();

  RightsNode(Software software) {
    this.software = software;
    SETTINGS.forEach(node::with);
    node.with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("allow.everyone.if.no.acl.found", "true")
        .formattedByKafka()
        .serve(software);
  }

  /// What the client that lacks these rights is called.
  static String without(List<String> missing) {
    return "without " + missing;
  }

  /// Makes the ACLs.
  ///
  /// @param missing each set of rights that a client may lack, as `WRITE TOPIC`
  void deny(Iterable<List<String>> missing) throws IOException {
    List<String> all = new ArrayList<>();
    for (ResourceType type :
        List.of(
            ResourceType.TOPIC,
            ResourceType.GROUP,
            ResourceType.CLUSTER,
            ResourceType.TRANSACTIONAL_ID)) {
      all.add(acl(type, AclOperation.ALL, "*", AclPermissionType.ALLOW));
    }
    create(all); // First, or the first denial would shut everybody out.
    List<String> denials = new ArrayList<>();
    for (List<String> rights : missing) {
      String address = "127.0.1." + (addresses.size() + 1);
      addresses.put(without(rights), address);
      for (String right : rights) {
        String[] words = right.replace("~", "").split(" ");
        denials.add(
            acl(
                ResourceType.valueOf(words[1]),
                AclOperation.valueOf(words[0]),
                address,
                AclPermissionType.DENY));
      }
    }
    create(denials);
    for (Listener listener : Listener.values()) {
      while (aclsAt(listener) < all.size() + denials.size()) {
        Thread.onSpinWait();
      }
    }
  }

  private static String acl(
      ResourceType type, AclOperation operation, String host, AclPermissionType permission) {
    return ("{resourceType=%d resourceName=%s resourcePatternType=3 principal=User:*"
            + " host=%s operation=%d permissionType=%d}")
        .formatted(
            type.code(),
            type == ResourceType.CLUSTER ? "kafka-cluster" : "*",
            host,
            operation.code(),
            permission.code());
  }

  private void create(List<String> acls) throws IOException {
    ask(Listener.BROKER, ApiKeys.CREATE_ACLS, 3, "{creations=[" + String.join(" ", acls) + "]}");
  }

  private int aclsAt(Listener listener) throws IOException {
    var answer =
        (DescribeAclsResponseData)
            ask(
                listener,
                ApiKeys.DESCRIBE_ACLS,
                3,
                "{resourceTypeFilter=1 resourceNameFilter=null patternTypeFilter=1"
                    + " principalFilter=null hostFilter=null operation=1 permissionType=1}");
    return answer.resources().stream().mapToInt(resource -> resource.acls().size()).sum();
  }

  @Override
  protected AbstractResponse send(
      String clientId, Listener listener, ApiKeys api, short version, ApiMessage request)
      throws IOException {
    RequestHeader header = new RequestHeader(api, version, clientId, 7);
    ByteBuffer body =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
    String key = clientId + listener;
    Connection connection = connections.get(key);
    if (connection == null) {
      String to = listener == Listener.BROKER ? node.bootstrap() : node.controller();
      connection = new Connection(addresses.getOrDefault(clientId, HOME), to);
      connections.put(key, connection);
    }
    try {
      connection.sendBytes(
          ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array());
      return AbstractResponse.parseResponse(connection.receive(), header);
    } catch (IOException e) {
      connections.remove(key);
      connection.close();
      throw e;
    }
  }

  @Override
  public String toString() {
    return software.toString();
  }

  @Override
  public void close() throws IOException {
    for (Connection each : connections.values()) {
      each.close();
    }
    node.close();
  }
}
