package io.millrace.metadata.balance;

import io.millrace.metadata.peer.BrokerClient;
import io.millrace.metadata.peer.NoResponseException;
import io.millrace.metadata.peer.Peers;
import io.millrace.runtime.EventLoop;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;

/// Asks all brokers what their log directories hold (DescribeLogDirs), one connection each, which
/// ends with the answer.
///
/// Its connections belong to one connection loop; [#ask] may be called on any thread.
///
/// @param loop a connection loop
record DirectorySurvey(Peers peers, EventLoop loop) {

  /// A broker with many partitions adds up the sizes of many logs.
  private static final int TIMEOUT_MS = 10_000;

  /// How a survey ended.
  sealed interface Outcome {

    /// All have answered.
    ///
    /// @param answers by broker id
    record Told(Map<Integer, DescribeLogDirsResponseData> answers) implements Outcome {}

    /// One has not.
    record Silent(int broker, String why) implements Outcome {}
  }

  /// Asks all brokers of `image`.
  ///
  /// @param onEnd called once, on the connection loop
  void ask(MetadataImage image, Consumer<Outcome> onEnd) {
    var client =
        new BrokerClient(peers, "balancer", () -> image, loop, TIMEOUT_MS).withListenerFallback();
    Set<Integer> brokers = new TreeSet<>(image.cluster().brokers().keySet());
    Map<Integer, DescribeLogDirsResponseData> answers = new TreeMap<>();
    // The first failure decides the outcome.
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    if (brokers.isEmpty()) {
      outcome.complete(new Outcome.Told(answers));
    }
    for (int id : brokers) {
      client.onComplete(
          client.send(
              id,
              new DescribeLogDirsRequestData().setTopics(null),
              DescribeLogDirsResponseData.class),
          answer -> {
            answers.put(id, answer);
            if (answer.errorCode() != Errors.NONE.code()) {
              outcome.complete(new Outcome.Silent(id, Errors.forCode(answer.errorCode()).name()));
            } else if (answers.size() == brokers.size()) {
              outcome.complete(new Outcome.Told(answers));
            }
          },
          failure -> outcome.complete(new Outcome.Silent(id, NoResponseException.reason(failure))));
    }
    client.onComplete(outcome.whenComplete((_, _) -> client.close()), onEnd, _ -> {});
  }
}
