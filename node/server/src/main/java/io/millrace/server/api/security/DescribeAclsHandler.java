package io.millrace.server.api.security;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.security.Authorization;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Authorizer;

/// DescribeAcls: the ACLs that match a filter, grouped by resource.
public record DescribeAclsHandler(Authorization authorization)
    implements ApiHandler<DescribeAclsRequestData> {

  @Override
  public void handle(Request request, DescribeAclsRequestData body, Responder out) {
    authorization.requireOnCluster(request.caller(), AclOperation.DESCRIBE);
    Authorizer authorizer =
        authorization
            .plugin()
            .map(Plugin::get)
            .orElseThrow(
                () -> new SecurityDisabledException("No Authorizer is configured on the broker"));
    Set<AclBinding> acls = new LinkedHashSet<>();
    authorizer.acls(filter(body)).forEach(acls::add);
    out.respond(
        new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(acls)));
  }

  private static AclBindingFilter filter(DescribeAclsRequestData body) {
    return new AclBindingFilter(
        new ResourcePatternFilter(
            ResourceType.fromCode(body.resourceTypeFilter()),
            body.resourceNameFilter(),
            PatternType.fromCode(body.patternTypeFilter())),
        new AccessControlEntryFilter(
            body.principalFilter(),
            body.hostFilter(),
            AclOperation.fromCode(body.operation()),
            AclPermissionType.fromCode(body.permissionType())));
  }
}
