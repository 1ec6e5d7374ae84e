package io.millrace.management.hot;

import static io.millrace.management.hot.TrafficOperations.TOPIC_LOCAL;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.management.hot.TrafficOperations.LocalRequest;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other brokers for the figures of what they lead, one connection each, which ends with the
/// answer. Who does not answer is left out.
///
/// Its connections belong to one connection loop; [#ask] may be called on any thread.
///
/// @param loop a connection loop
/// @param lane parses and merges the responses, which would stall the loop's clients
record LeaderSurvey(Peers peers, EventLoop loop, Executor lane) {

  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.server.hot.LeaderSurvey");

  private static final int TIMEOUT_MS = 5_000;

  /// @param questions by broker
  /// @param onEnd gets the answers that came, once, in the lane or on the caller's thread
  void ask(
      MetadataImage image,
      Map<Integer, List<LocalRequest>> questions,
      Consumer<List<TopicTraffic>> onEnd) {
    if (questions.isEmpty()) {
      onEnd.accept(List.of());
    } else {
      askAll(image, questions, onEnd);
    }
  }

  private void askAll(
      MetadataImage image,
      Map<Integer, List<LocalRequest>> questions,
      Consumer<List<TopicTraffic>> onEnd) {
    var client =
        new BrokerClient(peers, "hot-partitions", () -> image, loop, TIMEOUT_MS)
            .withListenerFallback();
    List<TopicTraffic> answers = new ArrayList<>();
    Set<Integer> pending = new TreeSet<>(questions.keySet());
    IntConsumer onDone =
        id -> {
          pending.remove(id);
          if (pending.isEmpty()) {
            client.close();
            lane.execute(() -> onEnd.accept(answers));
          }
        };
    questions.forEach((id, requests) ->
        client.onComplete(
            ask(client, id, requests),
            traffic -> {
              answers.addAll(traffic);
              onDone.accept(id);
            },
            failure -> {
              LOG.info(
                  "broker {} did not report its partitions' traffic: {}",
                  id,
                  NoResponseException.reason(failure));
              onDone.accept(id);
            }));
  }

  private CompletableFuture<List<TopicTraffic>> ask(
      BrokerClient client, int broker, List<LocalRequest> requests) {
    List<CompletableFuture<TopicTraffic>> topics =
        requests.stream()
            .map(it ->
                client
                    .send(
                        broker,
                        KafkaTransport.read(TOPIC_LOCAL, it),
                        DescribeConfigsResponseData.class)
                    .thenApplyAsync(
                        response -> KafkaTransport.response(TOPIC_LOCAL, response), lane))
            .toList();
    return CompletableFuture.allOf(topics.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> topics.stream().map(CompletableFuture::resultNow).toList());
  }
}
