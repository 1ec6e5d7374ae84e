package io.millrace.server.api.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.log.append.AppendOrigin;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionScenarios;
import io.millrace.runtime.Mailbox;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Acknowledgements complete on other threads while a request's loop finishes it.
public final class ProduceScenarios {

  private ProduceScenarios() {}

  @Explores({PendingProduce.class, ProducePartition.class})
  public static void aProduceRequestRespondsOnceWithAllOutcomes() throws IOException {
    Threads threads = new Threads();
    Partition partition = PartitionScenarios.newLeader();
    List<ProducePartition> entries = new ArrayList<>();
    List<Errors> responded = new CopyOnWriteArrayList<>();
    Runnable respond =
        () ->
            entries.forEach(entry -> {
              entry.takeOutcome();
              responded.add(entry.error());
            });
    var request = new PendingProduce(new Mailbox(threads.newLoop(), respond));
    request.addTopic(null, Uuid.ZERO_UUID, null);
    entries.add(append(request, partition));

    threads.run(
        partition.transitions()::stopServing,
        () -> {
          entries.add(append(request, partition));
          if (!request.startCountdown()) {
            respond.run();
          }
        });

    assertThat(responded).hasSize(2).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  private static ProducePartition append(PendingProduce request, Partition partition) {
    ByteBuffer batch = PartitionScenarios.batch();
    ProducePartition entry = request.addPartition(0, partition, 0, batch.limit());
    AppendResult result = request.resultFor(entry);
    partition
        .appends()
        .append(batch, 0, batch.limit(), (short) -1, AppendOrigin.CLIENT, (short) 9, -1, result);
    request.onResult(entry, partition, result);
    return entry;
  }
}
