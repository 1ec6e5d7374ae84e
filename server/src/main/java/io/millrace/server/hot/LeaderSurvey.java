package io.millrace.server.hot;

import io.millrace.metadata.peer.BrokerConnections;
import io.millrace.metadata.peer.PeerRequest;
import io.millrace.metadata.peer.Peers;
import io.millrace.metadata.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks other brokers for the figures of what they lead, one connection each, which ends with the
/// answer. Who does not answer is left out.
///
/// Its connections belong to one connection loop; [#ask] may be called on any thread.
final class LeaderSurvey {

  private static final Logger LOG = LoggerFactory.getLogger(LeaderSurvey.class);

  private static final int TIMEOUT_MS = 5_000;

  private final Peers peers;
  private final EventLoop loop;

  /// @param loop a connection loop
  LeaderSurvey(Peers peers, EventLoop loop) {
    this.peers = peers;
    this.loop = loop;
  }

  /// Asks each broker for its resources.
  ///
  /// @param questions names of resources, by broker
  /// @param onEnd gets the answers that came, once, on the connection loop or on the caller's
  ///   thread
  void ask(
      MetadataImage image,
      Map<Integer, List<String>> questions,
      Consumer<List<Map<String, TopicTraffic>>> onEnd) {
    if (questions.isEmpty()) {
      onEnd.accept(List.of());
    } else {
      loop.execute(() -> questions.forEach(new Round(image, questions.size(), onEnd)::ask));
    }
  }

  /// One survey.
  private final class Round {
    private final Consumer<List<Map<String, TopicTraffic>>> onEnd;
    private final List<Map<String, TopicTraffic>> answers = new ArrayList<>();
    private final BrokerConnections connections;
    private int open;

    Round(MetadataImage image, int questions, Consumer<List<Map<String, TopicTraffic>>> onEnd) {
      this.connections =
          new BrokerConnections(peers, loop, "hot-partitions", () -> image).withListenerFallback();
      this.open = questions;
      this.onEnd = onEnd;
    }

    void ask(int id, List<String> resources) {
      connections.send(
          id,
          PeerRequest.of(
              new DescribeConfigsRequestData()
                  .setResources(resources.stream().map(Round::resource).toList())),
          TIMEOUT_MS,
          ResponseHandler.parsed(
              ApiKeys.DESCRIBE_CONFIGS,
              answer -> onAnswer(id, (DescribeConfigsResponseData) answer),
              failure -> onFailure(id, failure.toString())));
    }

    private static DescribeConfigsResource resource(String name) {
      return new DescribeConfigsResource()
          .setResourceType(ConfigResource.Type.TOPIC.id())
          .setResourceName(name)
          .setConfigurationKeys(null);
    }

    private void onAnswer(int id, DescribeConfigsResponseData answer) {
      Map<String, String> entries = new LinkedHashMap<>();
      for (DescribeConfigsResponseData.DescribeConfigsResult result : answer.results()) {
        if (result.errorCode() != Errors.NONE.code()) {
          LOG.debug("broker {} on {}: {}", id, result.resourceName(), result.errorMessage());
        }
        result.configs().forEach(config -> entries.put(config.name(), config.value()));
      }
      try {
        answers.add(TopicTraffic.read(entries));
        countResponse();
      } catch (IllegalArgumentException e) {
        onFailure(id, e.toString());
      }
    }

    private void onFailure(int id, String why) {
      LOG.info("broker {} did not report its partitions' traffic: {}", id, why);
      countResponse();
    }

    private void countResponse() {
      if (--open == 0) {
        loop.execute(connections::close);
        onEnd.accept(answers);
      }
    }
  }
}
