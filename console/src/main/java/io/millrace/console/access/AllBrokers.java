package io.millrace.console.access;

import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/// Sends a request to each running broker, on connections that stay open. Any thread that may
/// block; callers wait for each other.
public final class AllBrokers implements Brokers {

  private final NodeView node;
  private final IdleClient<BrokerClient> client;
  private final ReentrantLock asking = new ReentrantLock();

  AllBrokers(NodeView node, IdleClient<BrokerClient> client) {
    this.node = node;
    this.client = client;
  }

  @Override
  public <R extends AbstractResponse> Map<Integer, R> ask(
      IntFunction<AbstractRequest.Builder<?>> request, Class<R> type)
      throws IOException, InterruptedException {
    String listener = node.config().listeners().interBroker().value();
    List<Node> running =
        node.image().cluster().brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .flatMap(broker -> broker.node(listener).stream())
            .toList();
    asking.lockInterruptibly();
    try {
      return client.get().to(running).ask(request, type);
    } finally {
      asking.unlock();
    }
  }

  void close() {
    asking.lock();
    try {
      client.close();
    } finally {
      asking.unlock();
    }
  }
}
