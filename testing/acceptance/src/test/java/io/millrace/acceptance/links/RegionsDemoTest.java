package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@OnlyMillrace
class RegionsDemoTest {
  @Test
  void accountsForEveryAcknowledgedRecord() throws IOException {
    Program.Ended demo =
        Millrace.command("demo", "regions", "--json")
            .within(Duration.ofMinutes(5))
            .run()
            .expectSuccess();

    JsonNode account = new ObjectMapper().readTree(demo.out()).path("account");
    assertThat(account.path("reported").asLong()).isPositive();
    assertThat(account.path("kept").asLong())
        .isPositive()
        .isEqualTo(account.path("acknowledged").asLong() - account.path("reported").asLong());
  }
}
