package io.millrace.console.access;

import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.metadata.BrokerRegistration;

/// Sends a request to each running broker, on connections that stay open. Any thread that may
/// block; callers wait for each other.
public final class AllBrokers {

  private final NodeView node;
  private final IdleClient<BrokerClient> client;
  private final ReentrantLock asking = new ReentrantLock();

  AllBrokers(NodeView node, IdleClient<BrokerClient> client) {
    this.node = node;
    this.client = client;
  }

  /// @param request by the broker's id
  /// @return by the broker's id; a broker that does not answer in time is missing
  /// @throws IOException where the cluster does not let this node in
  public <R extends AbstractResponse> Map<Integer, R> ask(
      IntFunction<AbstractRequest.Builder<?>> request, Class<R> type)
      throws IOException, InterruptedException {
    String listener = node.config().listeners().interBroker().value();
    Map<Node, AbstractRequest.Builder<?>> requests = new HashMap<>();
    for (BrokerRegistration broker : node.image().cluster().brokers().values()) {
      if (!broker.fenced()) {
        broker.node(listener).ifPresent(at -> requests.put(at, request.apply(at.id())));
      }
    }
    Map<Integer, R> answers = new TreeMap<>();
    asking.lockInterruptibly();
    try {
      client.get().ask(requests, type).forEach((at, answer) -> answers.put(at.id(), answer));
    } finally {
      asking.unlock();
    }
    return answers;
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
