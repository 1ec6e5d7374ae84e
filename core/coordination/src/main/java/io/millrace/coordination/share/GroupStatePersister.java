package io.millrace.coordination.share;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/// The group coordinator's access to share state. Replaces Kafka's persister, which has its own
/// thread and waits a second between attempts. Any thread.
public record GroupStatePersister(
    EventLoop loop, Clock clock, ShareStateClient client, LatestOffsets logs) implements Persister {
  private static final long RETRY_NANOS = SECONDS.toNanos(15);

  @Override
  public CompletableFuture<InitializeShareGroupStateResult> initializeState(
      InitializeShareGroupStateParameters parameters) {
    return sendAll(
            parameters.groupTopicPartitionData(),
            StateMessages::initialize,
            response ->
                InitializeShareGroupStateResult.from(
                        (InitializeShareGroupStateResponseData) response)
                    .topicsData())
        .thenApply(
            topics -> new InitializeShareGroupStateResult.Builder().setTopicsData(topics).build());
  }

  @Override
  public CompletableFuture<DeleteShareGroupStateResult> deleteState(
      DeleteShareGroupStateParameters parameters) {
    return sendAll(
            parameters.groupTopicPartitionData(),
            (key, _) -> StateMessages.delete(key),
            response ->
                DeleteShareGroupStateResult.from((DeleteShareGroupStateResponseData) response)
                    .topicsData())
        .thenApply(
            topics -> new DeleteShareGroupStateResult.Builder().setTopicsData(topics).build());
  }

  @Override
  public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
      ReadShareGroupStateSummaryParameters parameters) {
    return sendAll(
            parameters.groupTopicPartitionData(),
            (key, _) -> StateMessages.summary(key),
            response ->
                ReadShareGroupStateSummaryResult.from(
                        (ReadShareGroupStateSummaryResponseData) response)
                    .topicsData())
        .thenApply(
            topics -> new ReadShareGroupStateSummaryResult.Builder().setTopicsData(topics).build());
  }

  @Override
  public CompletableFuture<ReadShareGroupStateResult> readState(
      ReadShareGroupStateParameters parameters) {
    throw new UnsupportedOperationException("only partition leaders read the full state");
  }

  @Override
  public CompletableFuture<WriteShareGroupStateResult> writeState(
      WriteShareGroupStateParameters parameters) {
    throw new UnsupportedOperationException("only partition leaders write state");
  }

  @Override
  public void stop() {
    loop.execute(client::close);
  }

  /// Sends one request per partition, and groups the results by topic.
  private <P extends PartitionIdData, R extends PartitionIdData>
      CompletableFuture<List<TopicData<R>>> sendAll(
          GroupTopicPartitionData<P> group,
          BiFunction<SharePartitionKey, P, ApiMessage> request,
          Function<ApiMessage, List<TopicData<R>>> parse) {
    long startNanos = clock.nanos();
    BooleanSupplier retry = () -> clock.nanos() - startNanos < RETRY_NANOS;
    List<TopicData<R>> topics = new ArrayList<>();
    CompletableFuture<?> all = CompletableFuture.completedFuture(topics);
    for (TopicData<P> topic : group.topicsData()) {
      List<R> results = new ArrayList<>();
      for (P partition : topic.partitions()) {
        var key =
            SharePartitionKey.getInstance(group.groupId(), topic.topicId(), partition.partition());
        CompletableFuture<ApiMessage> one = new CompletableFuture<>();
        loop.execute(() ->
            client.send(
                key,
                request.apply(key, partition),
                retry,
                (response, _) -> one.complete(response)));
        all =
            all.thenCombine(
                one.thenCompose(this::correct),
                (_, response) -> results.addAll(parse.apply(response).getFirst().partitions()));
      }
      all = all.thenRun(() -> topics.add(new TopicData<>(topic.topicId(), results)));
    }
    return all.thenApply(_ -> topics);
  }

  private CompletableFuture<ApiMessage> correct(ApiMessage response) {
    return response instanceof ReadShareGroupStateSummaryResponseData summary
        ? ShareLag.withinLog(summary, logs)
        : CompletableFuture.completedFuture(response);
  }
}
