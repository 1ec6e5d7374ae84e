package io.millrace.server.api.transaction;

import io.millrace.network.request.connection.ApiTable;
import io.millrace.runtime.Workers;
import org.apache.kafka.common.protocol.ApiKeys;

/// Fills a broker's table with the APIs of this package.
public final class TransactionApis {

  private TransactionApis() {}

  public static void addToBroker(
      ApiTable.Builder apis, Transactions transactions, Workers workers) {
    apis.serve(ApiKeys.INIT_PRODUCER_ID, new InitProducerIdHandler(transactions))
        .serve(ApiKeys.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(transactions))
        .serve(ApiKeys.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(transactions))
        .serve(ApiKeys.END_TXN, new EndTxnHandler(transactions))
        .serve(ApiKeys.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(transactions))
        .serve(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(transactions))
        .serve(ApiKeys.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(transactions))
        .serve(ApiKeys.LIST_TRANSACTIONS, new ListTransactionsHandler(transactions, workers));
  }
}
