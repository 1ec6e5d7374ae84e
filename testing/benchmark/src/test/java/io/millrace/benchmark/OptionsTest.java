package io.millrace.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class OptionsTest {
  @Test
  void kafkaIsTheOpponentUnlessOthersAreNamed() {
    assertThat(against()).containsExactly("kafka");
    assertThat(against("--against", "none")).containsExactly("none");
    assertThat(against("--against", "a,b/millrace", "--against", "kafka"))
        .containsExactly("a,b/millrace", "kafka");
  }

  private static List<String> against(String... words) {
    return CommandLine.populateCommand(new Options(), words).against;
  }
}
