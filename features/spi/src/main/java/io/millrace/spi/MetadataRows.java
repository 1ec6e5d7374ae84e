package io.millrace.spi;

import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Put;
import io.millrace.runtime.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Writes to metadata tables. Thread-safe; results arrive on the loop.
public record MetadataRows(ControllerChannel controller, EventLoop loop) {
  private static final int PUTS_PER_UPDATE = 1_000;

  /// A controller without these tables ignores the rows, and the result is a success.
  public CompletableFuture<Void> write(List<Put> puts) {
    return CompletableFuture.allOf(
        puts.stream()
            .gather(Gatherers.windowFixed(PUTS_PER_UPDATE))
            .map(this::send)
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> send(List<Put> batch) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    controller.send(
        LinkUpdate.of(batch).toRequest(),
        ApiKeys.INCREMENTAL_ALTER_CONFIGS.latestVersion(),
        loop,
        reply -> {
          Errors error = errorOf(reply);
          if (error == Errors.NONE) {
            result.complete(null);
          } else {
            result.completeExceptionally(
                error.exception("The controller has not recorded the change. Repeat it."));
          }
        });
    return result;
  }

  private static Errors errorOf(ControllerReply reply) {
    if (reply instanceof ControllerReply.Answered(IncrementalAlterConfigsResponseData response)) {
      return response.responses().isEmpty()
          ? Errors.NONE
          : Errors.forCode(response.responses().getFirst().errorCode());
    }
    return Errors.REQUEST_TIMED_OUT;
  }
}
