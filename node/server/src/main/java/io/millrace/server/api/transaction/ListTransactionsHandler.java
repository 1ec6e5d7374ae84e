package io.millrace.server.api.transaction;

import io.millrace.admin.text.PatternSearch;
import io.millrace.coordination.transaction.TransactionView;
import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.runtime.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// ListTransactions (KIP-664): those of this coordinator, by state, producer, duration and a
/// regular expression over their ids (KIP-994, KIP-1152).
///
/// @param workers match ids with a client's pattern, which may take seconds
record ListTransactionsHandler(Transactions transactions, Workers workers)
    implements ApiHandler<ListTransactionsRequestData> {

  @Override
  public void handle(Request request, ListTransactionsRequestData body, Responder out) {
    ListTransactionsResponseData response = new ListTransactionsResponseData();
    List<String> states = new ArrayList<>();
    for (String name : body.stateFilters()) {
      if (org.apache.kafka.coordinator.transaction.TransactionState.fromName(name).isPresent()) {
        states.add(name);
      } else {
        response.unknownStateFilters().add(name);
      }
    }
    @Nullable PatternSearch ids = search(body.transactionalIdPattern());
    Predicate<TransactionView> wanted =
        view ->
            (body.stateFilters().isEmpty() || states.contains(view.state().stateName()))
                && (body.producerIdFilters().isEmpty()
                    || body.producerIdFilters().contains(view.producerId()))
                && (body.durationFilter() < 0
                    || request.receivedMs() - view.startMs() > body.durationFilter())
                && transactions.allows(request, AclOperation.DESCRIBE, view.transactionalId());
    transactions
        .coordinator()
        .list(wanted)
        .whenComplete((views, failure) -> {
          if (failure != null) {
            Errors error = Errors.forException(ErrorResponses.unwrap(failure));
            out.respond(response.setErrorCode(error.code()));
          } else if (ids == null) {
            out.respond(answer(response, views, _ -> true));
          } else {
            workers.execute(() -> {
              try {
                out.respond(answer(response, views, ids::matches));
              } catch (RuntimeException | Error e) {
                out.fail(e);
              }
            });
          }
        });
  }

  private static ListTransactionsResponseData answer(
      ListTransactionsResponseData response, List<TransactionView> views, Predicate<String> ids) {
    for (TransactionView view : views) {
      if (ids.test(view.transactionalId())) {
        response
            .transactionStates()
            .add(
                new TransactionState()
                    .setTransactionalId(view.transactionalId())
                    .setProducerId(view.producerId())
                    .setTransactionState(view.state().stateName()));
      }
    }
    return response;
  }

  private static @Nullable PatternSearch search(@Nullable String expression) {
    return expression == null || expression.isEmpty() ? null : new PatternSearch(expression);
  }
}
