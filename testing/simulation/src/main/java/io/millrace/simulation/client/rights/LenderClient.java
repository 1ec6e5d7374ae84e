package io.millrace.simulation.client.rights;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.RestlessClient;
import io.millrace.simulation.client.admin.AdminRequests;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// Writes the time to a partition, and gives a visitor the right to read it, takes it back, and so
/// on. The next change waits until every broker has applied the last one. Lives on one loop.
public final class LenderClient extends RestlessClient {

  private static final long WRITE_NANOS = 20_000_000L;
  private static final long LOOK_NANOS = 10_000_000L;
  private static final long LEAST_NANOS = 300_000_000L;

  /// What was not answered may still be on its way, and must not undo a later change.
  private static final long UNKNOWN_NANOS = 4_000_000_000L;

  private static final int TIMEOUT_MS = 1_000;

  private final EventLoop loop;
  private final Clock clock;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private final String principal;
  private final Sights sights;
  private boolean lent;
  private long notBeforeNanos;
  private boolean asking;
  private long changes;

  /// @param visitor the name of who may read at times
  LenderClient(
      World world,
      List<String> bootstrap,
      TopicPartition partition,
      String visitor,
      Sights sights) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, "lender", bootstrap);
    this.partition = partition;
    this.principal = "User:" + visitor;
    this.sights = sights;
  }

  @Override
  public void start() {
    loop.execute(() ->
        cluster.awaitTopic(
            partition.topic(),
            () -> {
              write();
              decide();
            }));
  }

  /// Who leads the partition, or -1.
  int leader() {
    return cluster.leader(partition);
  }

  ClusterClient cluster() {
    return cluster;
  }

  /// How often the right was given or taken, and every broker knew.
  long changes() {
    return changes;
  }

  private void write() {
    if (isIdle()) {
      return;
    }
    int leader = leader();
    if (leader < 0) {
      refresh();
      return;
    }
    byte[] now = ByteBuffer.allocate(Long.BYTES).putLong(clock.nanos()).array();
    ProduceRequestData request =
        Requests.produce(
                cluster,
                partition,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(clock.wallMs(), now)))
            .setAcks((short) -1)
            .setTimeoutMs(TIMEOUT_MS);
    cluster
        .broker(leader)
        .send(
            ApiKeys.PRODUCE,
            request,
            answer -> {
              if (Requests.error(answer) == Errors.NONE) {
                loop.schedule(WRITE_NANOS, this::write);
              } else {
                refresh();
              }
            });
  }

  private void refresh() {
    cluster.later(() -> cluster.refresh(List.of(partition.topic()), _ -> write()));
  }

  /// Changes the right once it has held for a while everywhere, and asks again while it has not
  /// changed.
  private void decide() {
    if (isIdle()) {
      return;
    }
    if (!asking && clock.nanos() >= notBeforeNanos) {
      if (sights.agreeOn(lent)) {
        lent = !lent;
        changes++;
      }
      ask();
    }
    loop.schedule(LOOK_NANOS, this::decide);
  }

  private void ask() {
    asking = true;
    cluster.toAny(
        lent ? ApiKeys.CREATE_ACLS : ApiKeys.DELETE_ACLS,
        lent ? gift() : withdrawal(),
        answer -> {
          asking = false;
          notBeforeNanos =
              clock.nanos()
                  + (answer == null
                      ? UNKNOWN_NANOS
                      : LEAST_NANOS + cluster.random().nextLong(3 * LEAST_NANOS));
        });
  }

  private ApiMessage gift() {
    return AdminRequests.grant(
        AdminRequests.allow(principal, AclOperation.READ, ResourceType.TOPIC, partition.topic()));
  }

  private ApiMessage withdrawal() {
    return new DeleteAclsRequestData()
        .setFilters(
            List.of(
                new DeleteAclsFilter()
                    .setResourceTypeFilter(ResourceType.TOPIC.code())
                    .setResourceNameFilter(partition.topic())
                    .setPatternTypeFilter(PatternType.LITERAL.code())
                    .setPrincipalFilter(principal)
                    .setHostFilter(null)
                    .setOperation(AclOperation.ANY.code())
                    .setPermissionType(AclPermissionType.ANY.code())));
  }

  @Override
  public String toString() {
    return cluster.name();
  }
}
