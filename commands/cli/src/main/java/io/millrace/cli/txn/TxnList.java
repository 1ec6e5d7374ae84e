package io.millrace.cli.txn;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.txn.HangingTransactions;
import io.millrace.toolkit.txn.OpenTransaction;
import io.millrace.toolkit.txn.Transactions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace txn list`.
@Command(
    name = "list",
    description = {
      "List hanging transactions, then open ones by age.",
      "A hanging transaction is open in a partition, but no coordinator will complete it."
          + " It blocks read_committed consumers."
    })
final class TxnList extends AdminCommand {
  @Option(names = "--hanging", description = "Only hanging transactions.")
  boolean onlyHanging;

  TxnList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    progress = "looking for open transactions in all partitions";
    var search = new HangingTransactions(admin);
    List<OpenTransaction> hanging = search.find(List.of());
    hanging.forEach(this::print);
    if (!hanging.isEmpty() && !json.wanted()) {
      console.line("  abort them: millrace txn abort --hanging");
    }
    if (!search.silent().isEmpty()) {
      console.note(
          search.silent().size()
              + " partitions did not report their open transactions: millrace health");
    }
    if (!onlyHanging) {
      listKnown(admin);
    } else if (hanging.isEmpty() && !json.wanted()) {
      console.line("No transaction hangs.");
    }
    return ExitCode.OK;
  }

  private void print(OpenTransaction hanging) {
    if (json.wanted()) {
      Map<String, Object> line = hanging.toJson();
      line.put("state", "Hanging");
      console.json(line);
    } else {
      console.line("HANGING  " + hanging);
    }
  }

  private void listKnown(Admin admin) {
    List<String> ids =
        Failures.await("transactions", admin.listTransactions().all()).stream()
            .map(TransactionListing::transactionalId)
            .sorted()
            .toList();
    List<Map.Entry<String, TransactionDescription>> known =
        new ArrayList<>(Transactions.describe(admin, ids).entrySet());
    known.sort(Comparator.comparingLong(each -> -Transactions.openMs(each.getValue())));
    for (Map.Entry<String, TransactionDescription> each : known) {
      TransactionDescription transaction = each.getValue();
      if (json.wanted()) {
        console.json(Transactions.json(each.getKey(), transaction));
      } else {
        long openMs = Transactions.openMs(transaction);
        console.line(
            String.format(
                Locale.ROOT,
                "%-14s %s  producer %d  coordinator %d%s",
                transaction.state(),
                TerminalText.oneLine(each.getKey()),
                transaction.producerId(),
                transaction.coordinatorId(),
                openMs < 0
                    ? ""
                    : "  open for "
                        + openMs / 1_000
                        + " s in "
                        + (transaction.topicPartitions().size() == 1
                            ? "1 partition"
                            : transaction.topicPartitions().size() + " partitions")));
      }
    }
  }
}
