package io.millrace.export.jmx;

import io.millrace.runtime.metrics.MetricSource;
import java.util.HashMap;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the MBeans in a server equal to the last collection of a node's metrics. One thread.
public final class BeanRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(BeanRegistry.class);

  /// What a node's MBeans say about the node itself.
  ///
  /// @param version of Kafka's libraries
  public record Identity(
      int nodeId, boolean broker, String clusterId, String version, long startTimeMs) {}

  private final MBeanServer server;
  private final int maxTopicBeans;
  private final Runnable beforeRead;
  private final Map<String, Bean> registered = new HashMap<>();
  private BeanSet current;
  private boolean incomplete;

  /// @param maxTopicBeans the limit on MBeans of single topics and partitions
  /// @param beforeRead runs on a client's thread before it reads an attribute
  /// @param startNanos when the node's counters were 0
  public BeanRegistry(MBeanServer server, int maxTopicBeans, Runnable beforeRead, long startNanos) {
    this.server = server;
    this.maxTopicBeans = maxTopicBeans;
    this.beforeRead = beforeRead;
    this.current = new BeanSet(startNanos);
  }

  public void update(MetricSource metrics, Identity node, long nanos, long wallMs) {
    BeanSet next = current.next(nanos);
    BeanValues values = new BeanValues(next, wallMs, maxTopicBeans);
    metrics.write(values);
    add(next, node);
    current = next;
    if (values.isIncomplete() && !incomplete) {
      LOG.warn(
          "JMX omits some topics and partitions, because the heap allows only {} MBeans for them."
              + " Raise -Xmx, or use /metrics",
          maxTopicBeans);
    }
    incomplete = values.isIncomplete();
    publish(next.beans());
  }

  private static void add(BeanSet beans, Identity node) {
    String type = node.broker ? "KafkaServer" : "ControllerServer";
    beans.gauge("kafka.server:type=" + type + ",name=ClusterId", node.clusterId);
    String info = "kafka.server:type=app-info";
    beans.attribute(info, "version", node.version);
    beans.attribute(info, "start-time-ms", node.startTimeMs);
    beans.put(
        info + ",id=" + node.nodeId,
        Bean.Kind.APP_INFO,
        Map.of("Version", node.version, "StartTimeMs", node.startTimeMs));
  }

  /// Unregisters all MBeans.
  public void clear() {
    publish(Map.of());
  }

  private void publish(Map<String, Bean.Values> beans) {
    registered.keySet().removeIf(name -> !beans.containsKey(name) && unregister(name));
    beans.forEach((name, values) -> {
      if (registered.get(name) instanceof Bean bean) {
        bean.replace(values);
      } else {
        register(name, new Bean(values, beforeRead));
      }
    });
  }

  private void register(String name, Bean bean) {
    try {
      server.registerMBean(bean, new ObjectName(name));
      registered.put(name, bean);
    } catch (JMException e) {
      LOG.debug("Cannot register {}; a plug-in may have taken the name", name, e);
    }
  }

  private boolean unregister(String name) {
    try {
      server.unregisterMBean(new ObjectName(name));
    } catch (JMException e) {
      LOG.debug("Cannot unregister {}", name, e);
    }
    return true;
  }
}
