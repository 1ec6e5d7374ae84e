package io.millrace.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FloorClusterTest {
  @ParameterizedTest
  @CsvSource({"all, '', 3", "1, '', 0", "all, write.caching=true, 0"})
  void eachNodeSyncsOncePerWriteOfAcksAll(
      String acks, String settings, int syncsPerWrite, @TempDir Path directory) throws Exception {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory, settings + "\n");
        var trial = new Trial("test", floor, Scale.QUICK)) {
      new FaultyDisk(floor).emulate(1, 3_000);
      Topic topic = trial.start(Nodes.THREE).topic(1);
      var producer = trial.client().with("enable.idempotence", false).with("acks", acks).producer();
      trial.own(producer);
      Meter meter = trial.meter();
      for (int i = 0; i < 100; i++) {
        producer.send(new ProducerRecord<>(topic.name(), new byte[100])).get();
      }
      // The background flush adds one sync per node in ten seconds.
      assertThat(Math.round(meter.stop().disk().syncs() / 100)).isEqualTo(syncsPerWrite);
    }
  }

  @Test
  void aConsumerClosesWhileItsFetchWaits(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory);
        var trial = new Trial("test", floor, Scale.QUICK)) {
      Topic topic = trial.start(Nodes.TLS).topic(1);
      var consumer = trial.client().with("fetch.max.wait.ms", 10_000).consumer();
      consumer.assign(topic.all());
      assertThat(consumer.poll(Duration.ofSeconds(2))).isEmpty();
      assertThatCode(consumer::close).doesNotThrowAnyException();
    }
  }
}
