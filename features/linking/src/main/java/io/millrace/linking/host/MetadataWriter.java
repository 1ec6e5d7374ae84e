package io.millrace.linking.host;

import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;

/// Sends updates to the controller, one request at a time. Waiting updates share a request, so that
/// a failover of many topics takes few metadata batches. If that request fails, each is sent alone.
final class MetadataWriter {
  private static final int BATCH_RECORDS = 2_000;
  private static final long IMAGE_POLL_NANOS = 2_000_000L;
  private static final int MAX_IMAGE_POLLS = 15_000;

  private record Pending(LinkUpdate update, boolean alone, CompletableFuture<Void> result) {}

  private final ControllerChannel controller;
  private final EventLoop loop;
  private final Supplier<MetadataImage> image;
  private final ArrayDeque<Pending> queue = new ArrayDeque<>();
  private boolean busy;

  MetadataWriter(ControllerChannel controller, EventLoop loop, Supplier<MetadataImage> image) {
    this.controller = controller;
    this.loop = loop;
    this.image = image;
  }

  CompletableFuture<Void> write(LinkUpdate update) {
    var pending = new Pending(update, false, new CompletableFuture<>());
    queue.add(pending);
    loop.execute(this::maybeSend);
    return pending.result;
  }

  private void maybeSend() {
    if (busy || queue.isEmpty()) {
      return;
    }
    busy = true;
    List<Pending> batch = new ArrayList<>(List.of(queue.remove()));
    int records = batch.getFirst().update.size();
    while (!batch.getFirst().alone
        && !queue.isEmpty()
        && records + queue.element().update.size() <= BATCH_RECORDS) {
      records += queue.element().update.size();
      batch.add(queue.remove());
    }
    controller.send(
        LinkUpdate.merge(batch.stream().map(Pending::update).toList()).toRequest(),
        ApiKeys.INCREMENTAL_ALTER_CONFIGS.latestVersion(),
        loop,
        reply -> {
          busy = false;
          onReply(batch, reply);
          maybeSend();
        });
  }

  private void onReply(List<Pending> batch, ControllerReply reply) {
    if (!(reply
        instanceof ControllerReply.Answered(IncrementalAlterConfigsResponseData response))) {
      fail(batch, new TimeoutException("The controller did not respond."));
      return;
    }
    if (response.responses().isEmpty()) {
      fail(
          batch,
          new InvalidRequestException(
              "The active controller does not accept link updates from this broker."));
      return;
    }
    var result = response.responses().getFirst();
    if (result.errorCode() == Errors.NONE.code()) {
      awaitImage(batch, Long.parseLong(result.resourceName()), MAX_IMAGE_POLLS);
    } else if (batch.size() > 1) {
      batch
          .reversed()
          .forEach(pending -> queue.addFirst(new Pending(pending.update, true, pending.result)));
    } else {
      fail(batch, Errors.forCode(result.errorCode()).exception(result.errorMessage()));
    }
  }

  private void awaitImage(List<Pending> batch, long offset, int polls) {
    if (image.get().offset() >= offset) {
      batch.forEach(pending -> pending.result.complete(null));
    } else if (polls == 0) {
      fail(batch, new TimeoutException("This broker's metadata is out of date."));
    } else {
      loop.schedule(IMAGE_POLL_NANOS, () -> awaitImage(batch, offset, polls - 1));
    }
  }

  private static void fail(List<Pending> batch, ApiException error) {
    batch.forEach(pending -> pending.result.completeExceptionally(error));
  }
}
