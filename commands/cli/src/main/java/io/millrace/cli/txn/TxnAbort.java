package io.millrace.cli.txn;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.txn.HangingTransactions;
import io.millrace.toolkit.txn.OpenTransaction;
import io.millrace.toolkit.txn.Transactions;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace txn abort`.
@Command(
    name = "abort",
    description = {
      "Abort hanging transactions, or the open transactions of the given ids.",
      "The producer of an id is fenced and must be restarted."
    })
final class TxnAbort extends AdminCommand {
  @Parameters(arity = "0..*", paramLabel = "ID", description = "Transactional ids.")
  List<String> ids = List.of();

  @Option(names = "--hanging", description = "Abort all hanging transactions.")
  boolean hanging;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "With --hanging: only in this topic. Repeatable.")
  List<String> topics = List.of();

  @Option(names = "--execute", description = "Abort them; otherwise they are only shown.")
  boolean execute;

  TxnAbort(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    if (ids.isEmpty() != hanging) {
      throw CommandFailure.usage(
          hanging ? "ids and --hanging exclude each other" : "no transaction is selected",
          "name transactional ids, or give --hanging: millrace txn list");
    }
    int status = hanging ? abortHanging(admin) : abortKnown(admin);
    if (!execute && !json.wanted()) {
      console.note("Nothing was changed. Add --execute to apply it.");
    }
    return status;
  }

  private int abortHanging(Admin admin) {
    List<OpenTransaction> found = new HangingTransactions(admin).find(topics);
    if (found.isEmpty() && !json.wanted()) {
      console.line("No transaction hangs.");
    }
    return each(
        found,
        each -> {
          if (execute) {
            Failures.await(each.toString(), admin.abortTransaction(each.abortion()).all());
          }
          if (json.wanted()) {
            Map<String, Object> line = each.toJson();
            line.put("aborted", execute);
            console.json(line);
          } else {
            console.line((execute ? "aborted  " : "would be aborted  ") + each);
          }
        });
  }

  private int abortKnown(Admin admin) {
    DescribeTransactionsResult answers = admin.describeTransactions(ids);
    return each(
        ids,
        id -> {
          TransactionDescription transaction =
              Failures.await("transaction " + id, answers.description(id));
          boolean open = !transaction.topicPartitions().isEmpty();
          if (open && execute) {
            Failures.await("transaction " + id, admin.fenceProducers(List.of(id)).all());
          }
          if (json.wanted()) {
            console.json(
                Json.object(
                    "transactional_id",
                    id,
                    "partitions",
                    Transactions.partitions(transaction),
                    "aborted",
                    open && execute));
          } else if (open) {
            console.line(
                (execute ? "aborted  " : "would be aborted  ")
                    + id
                    + "  "
                    + Transactions.partitions(transaction));
          } else {
            console.line("nothing is open  " + id + "  " + transaction.state());
          }
        });
  }
}
