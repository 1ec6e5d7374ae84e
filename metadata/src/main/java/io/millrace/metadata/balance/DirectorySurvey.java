package io.millrace.metadata.balance;

import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.metadata.peer.PeerFailure;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.Peers;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;

/// Asks all brokers what their log directories hold (DescribeLogDirs), one connection each, which
/// ends with the answer.
///
/// Its connections belong to one connection loop; [#ask] may be called on any thread.
final class DirectorySurvey {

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

  private final Peers peers;
  private final EventLoop loop;

  /// @param loop a connection loop
  DirectorySurvey(Peers peers, EventLoop loop) {
    this.peers = peers;
    this.loop = loop;
  }

  /// Asks all brokers of `image`.
  ///
  /// @param onEnd called once, on the connection loop
  void ask(MetadataImage image, Consumer<Outcome> onEnd) {
    loop.execute(() -> new Round(image, onEnd).begin());
  }

  /// One survey.
  private final class Round {
    private final Set<Integer> brokers;
    private final Consumer<Outcome> onEnd;
    private final Map<Integer, DescribeLogDirsResponseData> answers = new TreeMap<>();
    private final BrokerConnections connections;
    private boolean ended;

    Round(MetadataImage image, Consumer<Outcome> onEnd) {
      this.brokers = new TreeSet<>(image.cluster().brokers().keySet());
      this.connections =
          new BrokerConnections(peers, loop, "balancer", () -> image).withListenerFallback();
      this.onEnd = onEnd;
    }

    void begin() {
      if (brokers.isEmpty()) {
        end(new Outcome.Told(answers));
      }
      for (int broker : brokers) {
        if (!ended) {
          ask(broker);
        }
      }
    }

    private void ask(int id) {
      connections.send(
          id,
          PeerRequest.of(new DescribeLogDirsRequestData().setTopics(null)),
          TIMEOUT_MS,
          ResponseHandler.parsed(
              ApiKeys.DESCRIBE_LOG_DIRS,
              answer -> onAnswer(id, (DescribeLogDirsResponseData) answer),
              failure -> onFailure(id, failure)));
    }

    private void onAnswer(int id, DescribeLogDirsResponseData answer) {
      Errors error = Errors.forCode(answer.errorCode());
      if (error != Errors.NONE) {
        end(new Outcome.Silent(id, error.toString()));
        return;
      }
      answers.put(id, answer);
      if (answers.size() == brokers.size()) {
        end(new Outcome.Told(answers));
      }
    }

    private void onFailure(int id, PeerFailure failure) {
      end(new Outcome.Silent(id, failure.toString()));
    }

    private void end(Outcome outcome) {
      if (!ended) {
        ended = true;
        // Those who still wait are told that it is closed, and have nothing to say any more.
        loop.execute(connections::close);
        onEnd.accept(outcome);
      }
    }
  }
}
