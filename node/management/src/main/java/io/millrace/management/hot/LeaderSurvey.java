package io.millrace.management.hot;

import io.millrace.peer.BrokerClient;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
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

  /// Asks each broker for its resources.
  ///
  /// @param questions names of resources, by broker
  /// @param onEnd gets the answers that came, once, in the lane or on the caller's thread
  void ask(
      MetadataImage image,
      Map<Integer, List<String>> questions,
      Consumer<List<Map<String, TopicTraffic>>> onEnd) {
    if (questions.isEmpty()) {
      onEnd.accept(List.of());
    } else {
      askAll(image, questions, onEnd);
    }
  }

  private void askAll(
      MetadataImage image,
      Map<Integer, List<String>> questions,
      Consumer<List<Map<String, TopicTraffic>>> onEnd) {
    var client =
        new BrokerClient(peers, "hot-partitions", () -> image, loop, TIMEOUT_MS)
            .withListenerFallback();
    List<Map<String, TopicTraffic>> answers = new ArrayList<>();
    Set<Integer> pending = new TreeSet<>(questions.keySet());
    IntConsumer onDone =
        id -> {
          pending.remove(id);
          if (pending.isEmpty()) {
            client.close();
            lane.execute(() -> onEnd.accept(answers));
          }
        };
    questions.forEach((id, resources) ->
        client.onComplete(
            client
                .send(id, request(resources), DescribeConfigsResponseData.class)
                .thenApplyAsync(response -> read(id, response), lane),
            traffic -> {
              answers.add(traffic);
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

  private static DescribeConfigsRequestData request(List<String> resources) {
    return new DescribeConfigsRequestData()
        .setResources(
            resources.stream()
                .map(name ->
                    new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(name)
                        .setConfigurationKeys(null))
                .toList());
  }

  private static Map<String, TopicTraffic> read(int id, DescribeConfigsResponseData response) {
    Map<String, String> entries = new LinkedHashMap<>();
    for (DescribeConfigsResponseData.DescribeConfigsResult result : response.results()) {
      if (result.errorCode() != Errors.NONE.code()) {
        LOG.debug("broker {} on {}: {}", id, result.resourceName(), result.errorMessage());
      }
      result.configs().forEach(config -> entries.put(config.name(), config.value()));
    }
    return TopicTraffic.read(entries);
  }
}
