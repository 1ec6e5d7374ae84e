package io.millrace.cli.txn;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.txn.Transactions;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace txn describe`.
@Command(
    name = "describe",
    description = "Show transactions: state, producer, time-out, partitions.")
final class TxnDescribe extends AdminCommand {
  @Parameters(arity = "1..*", paramLabel = "ID", description = "The transactional ids.")
  List<String> ids = List.of();

  TxnDescribe(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    DescribeTransactionsResult answers = admin.describeTransactions(ids);
    return each(ids, id -> print(id, Failures.await("transaction " + id, answers.description(id))));
  }

  private void print(String id, TransactionDescription transaction) {
    if (json.wanted()) {
      console.json(Transactions.json(id, transaction));
      return;
    }
    long openMs = Transactions.openMs(transaction);
    console.line(
        id
            + "  "
            + transaction.state()
            + "  producer "
            + transaction.producerId()
            + " epoch "
            + transaction.producerEpoch()
            + "  coordinator "
            + transaction.coordinatorId()
            + "  time-out "
            + transaction.transactionTimeoutMs()
            + " ms"
            + (openMs < 0 ? "" : "  open for " + openMs / 1_000 + " s"));
    Transactions.partitions(transaction).forEach(partition -> console.line("  " + partition));
  }
}
