package io.millrace.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorClusterTest {
  @Test
  void aConsumerClosesWhileItsFetchWaits(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK, false)) {
      Topic topic = trial.start(Nodes.TLS).topic(1);
      var consumer = trial.client().with("fetch.max.wait.ms", 10_000).consumer();
      consumer.assign(topic.all());
      assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
      assertThatCode(consumer::close).doesNotThrowAnyException();
    }
  }
}
