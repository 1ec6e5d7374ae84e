package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Copies the ACLs that apply to a link's topics and groups, and those of transactional ids. ACLs
/// on the cluster are never copied.
public record AclSync(LinkHost host, Link link) {

  record Acl(
      ResourceType type,
      String name,
      PatternType pattern,
      String principal,
      String host,
      AclOperation operation,
      AclPermissionType permission) {
    static Acl of(AclBinding acl) {
      return new Acl(
          acl.pattern().resourceType(),
          acl.pattern().name(),
          acl.pattern().patternType(),
          acl.entry().principal(),
          acl.entry().host(),
          acl.entry().operation(),
          acl.entry().permissionType());
    }

    boolean deniesWrite() {
      return type == ResourceType.TOPIC
          && permission == AclPermissionType.DENY
          && (operation == AclOperation.WRITE || operation == AclOperation.ALL);
    }

    AclBinding binding() {
      return new AclBinding(
          new ResourcePattern(type, name, pattern),
          new AccessControlEntry(principal, host, operation, permission));
    }
  }

  private record LocalAcls(AclSync sync, Set<Acl> existing, Set<String> topics)
      implements CopiedItems.Target<Acl> {
    @Override
    public boolean has(Acl acl) {
      return existing.contains(acl);
    }

    @Override
    public boolean isSelected(Acl acl) {
      return sync.applies(acl, topics);
    }

    @Override
    public boolean grants(Acl acl) {
      return acl.permission == AclPermissionType.ALLOW;
    }

    @Override
    public CompletableFuture<?> add(List<Acl> acls) {
      return sync.create(acls);
    }

    @Override
    public CompletableFuture<?> remove(List<Acl> acls) {
      return acls.isEmpty() ? completedFuture(null) : sync.delete(acls);
    }
  }

  /// The source's ACLs that are not copied, because they were revoked in this cluster.
  public List<String> describeRevoked() {
    return CopiedTables.ACLS
        .uncopied(link.name())
        .keys(host.image(), CopiedTables.Reason.REVOKED)
        .stream()
        .map(acl ->
            "The source still allows %s to %s %s %s, %s. Delete that ACL there, or create it here."
                .formatted(
                    acl.principal, acl.operation, acl.type, acl.name, LinkStatus.REVOKED_ACL))
        .toList();
  }

  /// The baseline for a former primary. One that was replaced or restored may lack an ACL without
  /// having revoked it, so it receives only the ACLs that this cluster has removed.
  List<String> baseline() {
    List<String> baseline = CopiedTables.ACLS.baseline(host.image(), link.name());
    if (!host.ledger(link).hasRemoteChangedSinceMirroring()) {
      return baseline;
    }
    Set<String> existing = new HashSet<>(existing(host));
    return baseline.stream().filter(acl -> !existing.contains(acl)).toList();
  }

  /// All ACLs of this cluster, in the form of a baseline.
  static List<String> existing(LinkHost host) {
    return host.image().acls().acls().values().stream()
        .map(acl -> CopiedTables.ACLS.items().encode(Acl.of(acl.toBinding())))
        .sorted()
        .toList();
  }

  /// Fails unless both clusters have an authorizer, and the link may read the source's ACLs.
  public CompletableFuture<?> check() {
    return source().thenCompose(_ -> local());
  }

  /// A failure to copy the source's revoked certificates does not delay the ACLs.
  public CompletableFuture<?> run() {
    return CompletableFuture.allOf(new RevocationSync(host, link).run(), copy());
  }

  private CompletableFuture<?> copy() {
    Set<String> topics = link.topics(host.image()).keySet();
    return source()
        .thenCompose(source ->
            local()
                .thenCompose(local ->
                    new CopiedItems<>(
                            host,
                            link,
                            CopiedTables.ACLS,
                            new LocalAcls(this, new HashSet<>(local), topics))
                        .sync(
                            // Denials first, so that no principal has more rights than at the
                            // source in between.
                            source.stream()
                                .filter(acl -> applies(acl, topics))
                                .sorted(Comparator.comparing(Acl::permission))
                                .toList())));
  }

  /// The principals that the source denies writes to the link's topics.
  public CompletableFuture<List<String>> deniedWriters() {
    Set<String> topics = link.topics(host.image()).keySet();
    return source()
        .thenApply(acls ->
            acls.stream()
                .filter(acl -> acl.deniesWrite() && applies(acl, topics))
                .map(Acl::principal)
                .distinct()
                .toList());
  }

  private boolean applies(Acl acl, Set<String> topics) {
    boolean wildcard = acl.name.equals(ResourcePattern.WILDCARD_RESOURCE);
    boolean prefixed = acl.pattern == PatternType.PREFIXED;
    return switch (acl.type) {
      case TOPIC ->
          wildcard
              || (prefixed
                  ? topics.stream().anyMatch(topic -> topic.startsWith(acl.name))
                  : topics.contains(acl.name));
      case GROUP -> wildcard || prefixed || link.selectsGroup(acl.name);
      default -> acl.type == ResourceType.TRANSACTIONAL_ID;
    };
  }

  CompletableFuture<List<Acl>> source() {
    return describe(
        host.remote(link)::send, "read the source's ACLs, which needs DESCRIBE on its cluster");
  }

  private CompletableFuture<List<Acl>> local() {
    return describe(host::local, "read this cluster's ACLs, which needs an authorizer");
  }

  private static CompletableFuture<List<Acl>> describe(
      Function<ApiMessage, CompletableFuture<ApiMessage>> cluster, String action) {
    return cluster
        .apply(new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data())
        .thenApply(message -> {
          var response = (DescribeAclsResponseData) message;
          Requests.check(response.errorCode(), action);
          return DescribeAclsResponse.aclBindings(response.resources()).stream()
              .map(Acl::of)
              .sorted(Comparator.comparing(Acl::toString))
              .toList();
        });
  }

  private CompletableFuture<?> create(List<Acl> acls) {
    return host.local(
            new CreateAclsRequestData()
                .setCreations(
                    acls.stream()
                        .map(acl -> CreateAclsRequest.aclCreation(acl.binding()))
                        .toList()))
        .thenAccept(response ->
            ((CreateAclsResponseData) response)
                .results()
                .forEach(result -> Requests.check(result.errorCode(), "create an ACL")));
  }

  private CompletableFuture<?> delete(List<Acl> acls) {
    return host.local(
            new DeleteAclsRequestData()
                .setFilters(
                    acls.stream()
                        .map(acl -> DeleteAclsRequest.deleteAclsFilter(acl.binding().toFilter()))
                        .toList()))
        .thenAccept(response ->
            ((DeleteAclsResponseData) response)
                .filterResults()
                .forEach(result -> Requests.check(result.errorCode(), "delete an ACL")));
  }
}
