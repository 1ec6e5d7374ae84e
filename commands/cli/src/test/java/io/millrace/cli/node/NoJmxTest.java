package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.MetricName;
import java.lang.management.ManagementFactory;
import javax.management.ObjectName;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Test;

/// Kafka's libraries work with the reporter that stands in for Yammer's.
final class NoJmxTest {

  @Test
  void aMetricOfKafkasCountsAndBecomesNoBean() throws Exception {
    MetricName name = KafkaYammerMetrics.getMetricName("kafka.test", "NoJmx", "Calls");
    KafkaYammerMetrics.defaultRegistry().newCounter(name).inc();

    assertThat(KafkaYammerMetrics.defaultRegistry().newCounter(name).count()).isEqualTo(1);
    var beans = ManagementFactory.getPlatformMBeanServer();
    assertThat(beans.isRegistered(new ObjectName(name.getMBeanName()))).isFalse();
    assertThat(beans.isRegistered(new ObjectName(ManagementFactory.MEMORY_MXBEAN_NAME))).isTrue();
  }
}
