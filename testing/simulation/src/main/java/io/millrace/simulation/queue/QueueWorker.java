package io.millrace.simulation.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.runtime.World;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.client.ShareRequests.Delivery;
import io.millrace.simulation.model.JobsFinishOnce;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A member of the share group, in a process of its own. It accepts, releases, rejects and renews
/// at random. While faults last it also freezes beyond its locks, and crashes.
final class QueueWorker {
  private static final long HEARTBEAT_NANOS = 500_000_000L;

  private final QueueWork work;
  private final String member;
  private final ClientProcess process;
  private final ClusterClient client;
  private final CoordinatorLink coordinator;
  private final Map<Integer, Integer> sessionEpochs = new TreeMap<>();
  private List<Integer> assigned = List.of();
  private int memberEpoch;

  QueueWorker(QueueWork work, World machine, List<String> bootstrap, String member) {
    this.work = work;
    this.member = member;
    this.process = new ClientProcess(machine, ClientSoftware.NEWEST);
    this.client = new ClusterClient(process, process.loops().getFirst(), member, bootstrap);
    this.coordinator = new CoordinatorLink(client, ShareRequests.GROUP);
  }

  void start() {
    client.loop().execute(this::heartbeat);
    client.loop().execute(this::refresh);
  }

  private void heartbeat() {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(ShareRequests.GROUP)
            .setMemberId(member)
            .setMemberEpoch(memberEpoch)
            .setSubscribedTopicNames(List.of(ShareRequests.JOBS));
    coordinator.send(
        ApiKeys.SHARE_GROUP_HEARTBEAT,
        request,
        4 * HEARTBEAT_NANOS,
        response -> {
          if (response instanceof ShareGroupHeartbeatResponseData data
              && !coordinator.isGone(Errors.forCode(data.errorCode()))) {
            memberEpoch = data.errorCode() == 0 ? data.memberEpoch() : 0;
            if (data.assignment() != null) {
              assigned =
                  data.assignment().topicPartitions().stream()
                      .flatMap(it -> it.partitions().stream())
                      .sorted()
                      .toList();
            }
          }
          client.loop().schedule(HEARTBEAT_NANOS, this::heartbeat);
        });
  }

  private void refresh() {
    client.refresh(List.of(ShareRequests.JOBS), _ -> client.later(this::poll));
  }

  private void poll() {
    int partition =
        assigned.isEmpty() ? -1 : assigned.get(client.random().nextInt(assigned.size()));
    int leader =
        partition < 0 ? -1 : client.leader(new TopicPartition(ShareRequests.JOBS, partition));
    if (leader < 0) {
      refresh();
    } else {
      send(leader, partition, List.of());
    }
  }

  private void send(int broker, int partition, List<Delivery> held) {
    RandomGenerator random = client.random();
    int epoch = sessionEpochs.merge(broker, 1, Integer::sum) - 1;
    var request =
        ShareRequests.fetch(
                member,
                epoch,
                client.topicId(ShareRequests.JOBS),
                partition,
                random.nextInt(held.isEmpty() ? 1 : 0, 12))
            .setShareAcquireMode((byte) random.nextInt(2));
    OrderWatch order = work.order;
    if (order != null) {
      request.setMaxWaitMs(ReadyRecordsMove.WAIT_MS);
    }
    Map<Delivery, AcknowledgeType> sent = new LinkedHashMap<>();
    for (Delivery delivery : held) {
      AcknowledgeType type = decide(delivery);
      sent.put(delivery, type);
      work.rules.onAcknowledging(delivery, type);
      if (order != null) {
        order.onAcknowledging(member, delivery, type);
      }
      ShareRequests.acknowledge(request, delivery.partition(), delivery.offset(), type);
    }
    IntFunction<JobsFinishOnce.Served> served = work.onRequest(broker);
    OrderWatch.Sent when = work.sent();
    client
        .broker(broker)
        .send(
            ApiKeys.SHARE_FETCH,
            request,
            response -> {
              if (response instanceof ShareFetchResponseData data && data.errorCode() == 0) {
                onResponse(broker, data, sent, served, when);
              } else {
                sessionEpochs.remove(broker);
                refresh();
              }
            });
  }

  private AcknowledgeType decide(Delivery delivery) {
    if (delivery.offset() % 29 == 3) {
      return AcknowledgeType.RELEASE;
    }
    return switch (client.random().nextInt(16)) {
      case 0 -> AcknowledgeType.REJECT;
      case 1 -> AcknowledgeType.RENEW;
      case 2, 3 -> AcknowledgeType.RELEASE;
      default -> AcknowledgeType.ACCEPT;
    };
  }

  private void onResponse(
      int broker,
      ShareFetchResponseData response,
      Map<Delivery, AcknowledgeType> sent,
      IntFunction<JobsFinishOnce.Served> served,
      OrderWatch.Sent when) {
    List<Delivery> held = ShareRequests.deliveries(response);
    held.forEach(it -> work.onRead(it.partition(), it.offset(), it.value()));
    held.forEach(it -> work.rules.onDelivery(it, served.apply(it.partition())));
    OrderWatch order = work.order;
    if (order != null) {
      held.forEach(it -> order.onDelivery(member, it, when, served.apply(it.partition())));
    }
    boolean failed = false;
    for (var result : ShareRequests.partitions(response)) {
      failed |= result.errorCode() != 0;
      sent.forEach((delivery, type) -> {
        if (delivery.partition() == result.partitionIndex() && result.acknowledgeErrorCode() == 0) {
          work.rules.onConfirmed(delivery, type, served.apply(delivery.partition()));
          if (type == AcknowledgeType.RENEW) {
            held.add(delivery);
          } else if (order != null) {
            order.onConfirmed(member, delivery);
          }
        }
      });
    }
    if (!held.isEmpty()) {
      process(broker, held);
    } else if (failed) {
      sessionEpochs.remove(broker);
      refresh();
    } else {
      poll();
    }
  }

  private void process(int broker, List<Delivery> held) {
    client
        .loop()
        .schedule(
            client.random().nextLong(100_000_000L),
            () -> {
              int fault = work.isHealed() ? -1 : client.random().nextInt(40);
              if (fault == 0) {
                process.kill();
                work.addWorker();
              } else if (fault == 1 || fault == 2) {
                process.freeze(
                    MILLISECONDS.toNanos(
                        client.random().nextInt(QueueWork.LOCK_MS / 2, 2 * QueueWork.LOCK_MS)));
              }
              client.loop().execute(() -> send(broker, held.getFirst().partition(), held));
            });
  }
}
