package io.millrace.simulation.client.application;

import io.millrace.simulation.audit.FencedWritesNothing;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.GroupsKeepCommits;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Copies partition 0 to the output partition, with its offsets in the same transactions. Each
/// member of a group has its own transactional id, so only the group can fence a former owner
/// (KIP-447).
final class Copier extends GroupReader {
  Copier(Program.Client client, int index, Context context) {
    super(
        client,
        index,
        context.machine().entropy().stream(client.name()).nextInt(3) == 0
            ? ClientSoftware.OLDER
            : ClientSoftware.NEWEST,
        context);
  }

  @Override
  void begin(Claim claim) {
    if (claim.partition.partition() == kind().input()) {
      var id = new FencedWritesNothing(index == 0 ? name : name + index);
      var producer =
          new TransactionalProducer(process.software(), cluster, id, topic, () -> fail(claim));
      producer.initialize(() ->
          consume(claim, (values, next, done) -> process(producer, claim, values, next, done)));
    }
  }

  /// A slow copier holds a batch before its transaction, or with only its offset pending.
  private void process(
      TransactionalProducer producer,
      Claim claim,
      List<String> values,
      long nextOffset,
      Runnable done) {
    producer.begin();
    Runnable copy = () -> copy(producer, claim, values, nextOffset, done);
    if (client.variant() != Variant.SLOW) {
      copy.run();
    } else if (cluster.random().nextBoolean()) {
      hold(copy);
    } else {
      producer.commitOffsets(
          offsets(claim),
          claim.member,
          Map.of(kind().input(), nextOffset),
          error -> hold(error == Errors.NONE ? copy : () -> fail(claim)));
    }
  }

  private void hold(Runnable then) {
    pause(() -> pause(owner && cluster.random().nextBoolean() ? then : () -> hold(then)));
  }

  private void copy(
      TransactionalProducer producer,
      Claim claim,
      List<String> values,
      long nextOffset,
      Runnable done) {
    Write write = history.begin(client, context.cluster());
    int output = Program.SharedTopic.OUTPUT;
    SimpleRecord[] copies =
        values.stream().map(value -> newRecord(write, output, value)).toArray(SimpleRecord[]::new);
    producer.send(output, history.receipt(copies), copies);
    Runnable committed =
        () -> {
          commits.onResponse(claim.generation, claim.partition, nextOffset, true);
          done.run();
        };
    Consumer<Errors> end =
        error -> {
          if (error != Errors.NONE) {
            end(producer, write, false, () -> fail(claim));
          } else if (member == null || cluster.random().nextInt(3) == 0) {
            end(producer, write, true, committed);
          } else if (cluster.random().nextInt(6) == 0) {
            end(producer, write, false, () -> process(producer, claim, values, nextOffset, done));
          } else {
            lookAndCommit(producer, claim, write, committed);
          }
        };
    producer.flush(written -> {
      if (written) {
        commits.onCommitting(claim.generation, claim.partition, nextOffset);
        producer.commitOffsets(
            offsets(claim), claim.member, Map.of(kind().input(), nextOffset), end);
      } else {
        fail(claim);
      }
    });
  }

  /// While the transaction is open, the group has no stable offset. Otherwise the next owner would
  /// repeat its work.
  private void lookAndCommit(
      TransactionalProducer producer, Claim claim, Write write, Runnable then) {
    offsets(claim)
        .fetch(
            List.of(kind().input()),
            GroupOffsets.NOBODY,
            (error, found) ->
                end(
                    producer,
                    write,
                    true,
                    () -> {
                      if (error == Errors.NONE && !cluster.expected().allowsResetTransactions()) {
                        throw new InvariantBroken(
                            GroupsKeepCommits.class,
                            name + " had the stable offset " + found + " during a transaction");
                      }
                      then.run();
                    }));
  }
}
