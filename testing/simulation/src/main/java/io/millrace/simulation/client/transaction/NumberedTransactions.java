package io.millrace.simulation.client.transaction;

import io.millrace.simulation.audit.transaction.StableOffsets;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.audit.transaction.Transferred;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.group.GroupOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;

/// Transactions with some batches for any partitions each, and as a group's offset the number and
/// one. Before some of them are committed, the group's offset is asked for.
final class NumberedTransactions implements TransactionalApplication.Program {

  private static final int PAUSE_NANOS = 150_000_000;
  private static final int ABORTS = 5;
  private static final int LOOKS = 4;

  private final ClusterClient cluster;
  private final TransactionalProducer producer;
  private final GroupOffsets group;
  private final String topic;
  private final TransactionLedger ledger;
  private final BooleanSupplier stopped;
  private int number;
  private int records;
  private boolean done;

  /// @param group that has no members
  /// @param topic that the producer writes to
  NumberedTransactions(
      ClusterClient cluster,
      TransactionalProducer producer,
      GroupOffsets group,
      String topic,
      TransactionLedger ledger,
      BooleanSupplier stopped) {
    this.cluster = cluster;
    this.producer = producer;
    this.group = group;
    this.topic = topic;
    this.ledger = ledger;
    this.stopped = stopped;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public void begin() {
    if (stopped.getAsBoolean()) {
      lookAtGroup();
      return;
    }
    number = producer.begin();
    records = 0;
    write();
  }

  private void write() {
    for (int i = 1 + cluster.random().nextInt(3); i > 0; i--) {
      List<Transferred> batch = new ArrayList<>();
      for (int n = 1 + cluster.random().nextInt(3); n > 0; n--) {
        batch.add(new Transferred(cluster.name(), number, records++));
      }
      producer.send(cluster.random().nextInt(cluster.partitions(topic)), batch);
    }
    producer.flush(written -> {
      if (!written) {
        end(false);
      } else if (cluster.random().nextInt(3) == 0) {
        write();
      } else {
        producer.commitOffsets(
            group,
            GroupOffsets.NOBODY,
            Map.of(0, number + 1L),
            error -> {
              if (error != Errors.NONE || cluster.random().nextInt(ABORTS) == 0) {
                end(false);
              } else if (cluster.random().nextInt(LOOKS) == 0) {
                lookAndCommit();
              } else {
                end(true);
              }
            });
      }
    });
  }

  /// A transaction that the coordinator has given up by then cannot be committed.
  private void lookAndCommit() {
    group.fetch(
        List.of(0),
        GroupOffsets.NOBODY,
        (error, offsets) ->
            producer.end(
                true,
                () -> {
                  if (error == Errors.NONE) {
                    throw StableOffsets.told(
                        cluster.name(), number, Requests.present(offsets.get(0)));
                  }
                  beginLater();
                }));
  }

  private void end(boolean commit) {
    producer.end(commit, this::beginLater);
  }

  private void beginLater() {
    cluster.loop().schedule(cluster.random().nextInt(PAUSE_NANOS), this::begin);
  }

  private void lookAtGroup() {
    group.fetch(
        List.of(0),
        GroupOffsets.NOBODY,
        (error, offsets) -> {
          if (error == Errors.NONE) {
            ledger.groupAt(Requests.present(offsets.get(0)));
            done = true;
          } else {
            group.isGone(error);
            cluster.later(this::lookAtGroup);
          }
        });
  }
}
