package io.millrace.benchmark.secure;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// The ACLs of a cluster that many teams share: each of 2,500 has four for a topic of its own.
public final class Acls {
  public static final int COUNT = 10_000;

  private static final List<AclOperation> RIGHTS =
      List.of(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DELETE,
          AclOperation.DESCRIBE_CONFIGS);
  private static final int BATCH = 1_000;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private Acls() {}

  /// Creates them, and one that lets `principal` write to the topics whose names begin with
  /// `prefix`, as those of the others do. Waits until the broker has them all.
  static void create(InetSocketAddress address, String principal, String prefix)
      throws IOException {
    List<AclCreation> all = new ArrayList<>();
    all.add(
        acl(principal, AclOperation.WRITE)
            .setResourceName(prefix)
            .setResourcePatternType(PatternType.PREFIXED.code()));
    for (int i = 1; i < COUNT; i++) {
      int team = i / RIGHTS.size();
      all.add(
          acl("User:team-" + team, RIGHTS.get(i % RIGHTS.size()))
              .setResourceName(prefix + "-of-team-" + team)
              .setResourcePatternType(PatternType.LITERAL.code()));
    }
    try (ControlConnection admin = new ControlConnection(address)) {
      for (int i = 0; i < COUNT; i += BATCH) {
        CreateAclsResponseData answer =
            (CreateAclsResponseData)
                admin.ask(
                    ApiKeys.CREATE_ACLS,
                    new CreateAclsRequestData().setCreations(all.subList(i, i + BATCH)));
        answer.results().stream()
            .filter(result -> result.errorCode() != 0)
            .findFirst()
            .ifPresent(result -> {
              throw new LoadException("CreateAcls: " + Errors.forCode(result.errorCode()));
            });
      }
      long deadline = System.nanoTime() + PATIENCE_NANOS;
      while (count(admin) < COUNT) {
        if (System.nanoTime() > deadline) {
          throw new LoadException("the broker does not have all ACLs after a minute");
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
  }

  private static AclCreation acl(String principal, AclOperation operation) {
    return new AclCreation()
        .setResourceType(ResourceType.TOPIC.code())
        .setPrincipal(principal)
        .setHost("*")
        .setOperation(operation.code())
        .setPermissionType(AclPermissionType.ALLOW.code());
  }

  private static long count(ControlConnection admin) throws IOException {
    DescribeAclsResponseData answer =
        (DescribeAclsResponseData)
            admin.ask(
                ApiKeys.DESCRIBE_ACLS,
                new DescribeAclsRequestData()
                    .setResourceTypeFilter(ResourceType.ANY.code())
                    .setResourceNameFilter(null)
                    .setPrincipalFilter(null)
                    .setHostFilter(null)
                    .setPatternTypeFilter(PatternType.ANY.code())
                    .setOperation(AclOperation.ANY.code())
                    .setPermissionType(AclPermissionType.ANY.code()));
    return answer.resources().stream().mapToLong(resource -> resource.acls().size()).sum();
  }
}
