package io.millrace.simulation.client.link;

import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Copies partition 0 to the output partition, with its offsets in the same transactions.
public final class Copier extends GroupReader {

  public static final String NAME = "copier";

  public Copier(ClientSoftware software, Context context) {
    super(NAME, software, 0, context);
  }

  @Override
  void run() {
    TransactionalProducer producer = newProducer();
    var group = new GroupOffsets(cluster, new CoordinatorLink(cluster, name), name, TOPIC);
    producer.initialize(
        () -> consume(group, (values, next, done) -> copy(producer, group, values, next, done)));
  }

  private void copy(
      TransactionalProducer producer,
      GroupOffsets group,
      List<String> values,
      long nextOffset,
      Runnable done) {
    producer.begin();
    LinkLedger.Write write = ledger.begin(name, context.generation());
    producer.send(OUTPUT, values.stream().map(value -> ledger.newCopy(write, value)).toList());
    Runnable committed =
        () -> {
          ledger.acknowledged(write);
          done.run();
        };
    Consumer<Errors> commit =
        error -> {
          if (error == Errors.NONE) {
            producer.end(true, committed);
          } else {
            restart();
          }
        };
    producer.flush(written -> {
      if (written) {
        producer.commitOffsets(group, GroupOffsets.NOBODY, Map.of(0, nextOffset), commit);
      } else {
        restart();
      }
    });
  }
}
