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

  @Test
  void checkComparesWithAReleaseUnlessItHasAFile() {
    assertThat(options("--check", "--against", "old/millrace").checksRelease()).isTrue();
    assertThat(options("--against", "old/millrace", "--check").checksRelease()).isTrue();
    assertThat(options("--check", "ratios.txt").checksRelease()).isFalse();
    assertThat(options().checksRelease()).isFalse();
  }

  @Test
  void theFullNameOfARowIsNoPrefix() {
    List<String> all = List.of("checkout", "checkout-each", "small-1", "small-5");
    Options options = options("--rows", "checkout,small");

    assertThat(all.stream().filter(row -> options.namesRow(row, all)))
        .containsExactly("checkout", "small-1", "small-5");
  }

  private static Options options(String... words) {
    return CommandLine.populateCommand(new Options(), words);
  }

  private static List<String> against(String... words) {
    return options(words).against;
  }
}
