package io.millrace.export.jmx;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.Map;
import java.util.TreeMap;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class BeanRegistryTest {
  private static final String METER = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final BeanRegistry registry = new BeanRegistry(server, 2, () -> {}, 0);

  @Test
  void ratesDecayAsKafkasWhateverTheIntervals() throws JMException {
    for (int second : new int[] {1, 6, 7, 60, 3_600, 36_000}) {
      collect(second, 100L * second, Map.of());
      assertThat((double) read("", "FifteenMinuteRate")).isCloseTo(100, within(1e-6));
    }

    collect(36_013, 3_600_000, Map.of());
    collect(36_060, 3_600_000, Map.of());
    assertThat(read("", "Count")).isEqualTo(3_600_000L);
    assertThat((double) read("", "MeanRate")).isCloseTo(3_600_000.0 / 36_060, within(1e-6));
    assertThat((double) read("", "OneMinuteRate")).isCloseTo(100 / Math.E, within(1e-6));
    assertThat((double) read("", "FiveMinuteRate")).isCloseTo(100 * Math.exp(-0.2), within(1e-6));
  }

  @Test
  void aTopicThatReturnsCountsFromZero() throws JMException {
    collect(1, 1_000, Map.of("a", 1_000L, "idle", 0L));
    assertThat(read(",topic=a", "Count")).isEqualTo(1_000L);
    assertThat(topics()).isEqualTo(1);

    collect(2, 1_000, Map.of());
    assertThat(topics()).isZero();

    collect(3, 1_005, Map.of("a", 1_005L));
    assertThat(read(",topic=a", "Count")).isEqualTo(5L);
  }

  @Test
  void theLimitSparesTheTotals() throws JMException {
    collect(1, 3, Map.of("a", 1L, "b", 1L, "c", 1L));

    assertThat(topics()).isEqualTo(2);
    assertThat(read("", "Count")).isEqualTo(3L);
  }

  @Test
  void nothingCanBeSetOrInvoked() throws JMException {
    collect(1, 3, Map.of());
    var name = new ObjectName(METER);

    assertThatThrownBy(() -> server.setAttribute(name, new Attribute("Count", 0L)))
        .isInstanceOf(JMException.class);
    assertThatThrownBy(() -> server.invoke(name, "clear", null, null))
        .isInstanceOf(JMException.class);
  }

  private void collect(long second, long total, Map<String, Long> topics) {
    registry.update(
        out -> {
          out.meter("kafka_server_brokertopicmetrics_messagesin", "").sample(total);
          new TreeMap<>(topics).forEach((topic, count) -> out.sample(count, "topic", topic));
        },
        new BeanRegistry.Identity(1, true, "cluster", "4.4.0", 0),
        second * 1_000_000_000,
        0);
  }

  private Object read(String keys, String attribute) throws JMException {
    return server.getAttribute(new ObjectName(METER + keys), attribute);
  }

  private int topics() throws JMException {
    return server.queryNames(new ObjectName(METER + ",topic=*"), null).size();
  }
}
