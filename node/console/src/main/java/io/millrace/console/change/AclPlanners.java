package io.millrace.console.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.acl.AclChange;
import io.millrace.admin.acl.AclWords;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.console.access.UserRequests;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;

/// Plans `add-acl` and `delete-acl`. A request has the fields of a rule in `GET access`.
record AclPlanners(NodeView node) {

  /// Validates and normalizes the input as `millrace acl allow` does.
  PlannedChange add(Visitor visitor, JsonNode request) throws CallFailure {
    AclBinding input = parse(request);
    ResourcePattern resource = input.pattern();
    AccessControlEntry entry = input.entry();
    boolean prefixed = resource.patternType() == PatternType.PREFIXED;
    AclWords.operations(AclWords.word(entry.operation()), resource.resourceType());
    var acl =
        new AclBinding(
            AclWords.pattern(resource.resourceType(), resource.name().strip(), prefixed, false),
            new AccessControlEntry(
                AclWords.principal(entry.principal().strip()),
                AclWords.host(entry.host().strip()),
                entry.operation(),
                entry.permissionType()));
    return plan(
        visitor,
        new AclChange(acl, true),
        new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(acl))));
  }

  PlannedChange delete(Visitor visitor, JsonNode request) throws CallFailure {
    AclBinding acl = parse(request);
    return plan(
        visitor,
        new AclChange(acl, false),
        new DeleteAclsRequestData()
            .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(acl.toFilter()))));
  }

  private PlannedChange plan(Visitor visitor, AclChange change, ApiMessage request)
      throws CallFailure {
    visitor.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    return change
        .plan(node.image().acls().acls().values().stream().map(StandardAcl::toBinding).toList())
        .blockedBy(
            node.rights().plugin().isEmpty()
                ? "The cluster has no authorizer: set authorizer.class.name on every node"
                : null)
        .with(_ -> {
          new UserRequests(node).send(visitor, request);
          return change.done();
        });
  }

  private static AclBinding parse(JsonNode request) throws CallFailure {
    String pattern = request.path("pattern").asText("literal");
    if (!request.path("allow").isBoolean() || !List.of("literal", "prefixed").contains(pattern)) {
      throw CallFailure.badRequest("allow must be true or false, and pattern literal or prefixed");
    }
    ResourceType type = AclWords.type(request.path("type").asText());
    boolean cluster = type == ResourceType.CLUSTER;
    String name = cluster ? Resource.CLUSTER_NAME : request.path("name").asText("");
    if (name.isBlank()) {
      throw CallFailure.badRequest("The resource name is missing");
    }
    return new AclBinding(
        new ResourcePattern(
            type,
            name,
            !cluster && pattern.equals("prefixed") ? PatternType.PREFIXED : PatternType.LITERAL),
        new AccessControlEntry(
            request.path("user").asText(""),
            request.path("host").asText(AclWords.ANYWHERE),
            AclWords.operation(request.path("operation").asText()),
            request.path("allow").asBoolean() ? AclPermissionType.ALLOW : AclPermissionType.DENY));
  }
}
