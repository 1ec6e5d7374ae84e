package io.millrace.benchmark.floor;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.row.Filled;
import io.millrace.benchmark.row.ReadBack;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorTest {
  @Test
  void givesBackEveryBatchThatItHasAcknowledged(@TempDir Path directory) throws IOException {
    try (BrokerUnderTest floor = FloorBroker.prepare(directory)) {
      floor.start();
      Filled data =
          Filled.with(new Trial("fetch", floor, List.of(), Scale.QUICK, 1), "t", 2, 8 << 20);
      assertThat(data.acknowledged().records()).isGreaterThan(8_000);
      assertThat(ReadBack.check(data.topic(), data.acknowledged())).endsWith("read back");
      data.topic().delete();
    }
  }
}
