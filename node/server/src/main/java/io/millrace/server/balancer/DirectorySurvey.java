package io.millrace.server.balancer;

import io.millrace.peer.BrokerClient;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends DescribeLogDirs to brokers that cannot report their disks in heartbeats, over connections
/// that last for one survey.
///
/// @param loop a connection loop
record DirectorySurvey(Peers peers, EventLoop loop) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySurvey.class);

  /// A broker with many partitions adds up the sizes of many logs.
  private static final int TIMEOUT_MS = 10_000;

  /// Any thread.
  ///
  /// @param onEnd receives the successful responses by broker, on the connection loop
  void ask(
      MetadataImage image,
      List<Integer> brokers,
      Consumer<Map<Integer, DescribeLogDirsResponseData>> onEnd) {
    var client =
        new BrokerClient(peers, "balancer", () -> image, loop, TIMEOUT_MS).withListenerFallback();
    Map<Integer, DescribeLogDirsResponseData> responses = new TreeMap<>();
    List<CompletableFuture<?>> pending = new ArrayList<>();
    for (int broker : brokers) {
      pending.add(
          client
              .send(
                  broker,
                  new DescribeLogDirsRequestData().setTopics(null),
                  DescribeLogDirsResponseData.class)
              .handleAsync(
                  (response, failure) -> {
                    if (failure == null && response.errorCode() == Errors.NONE.code()) {
                      return responses.put(broker, response);
                    }
                    LOG.info(
                        "Balancer: broker {} did not report its replica sizes: {}",
                        broker,
                        failure == null
                            ? Errors.forCode(response.errorCode())
                            : NoResponseException.reason(Errors.maybeUnwrapException(failure)));
                    return null;
                  },
                  loop));
    }
    client.onComplete(
        CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> client.close()),
        _ -> onEnd.accept(responses),
        _ -> {});
  }
}
