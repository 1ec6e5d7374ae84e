package io.millrace.cli.completion;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import org.junit.jupiter.api.Test;

class CompletionCommandTest {
  @Test
  void eachShellGetsItsScript() {
    assertThat(CommandRun.of("completion", "bash").out()).contains("complete -F", "reset-offsets");
    assertThat(CommandRun.of("completion", "zsh").out()).startsWith("autoload").contains("health");
    assertThat(CommandRun.of("completion", "fish").out())
        .contains("complete -c millrace -n '__millrace_at topic trim' -l to-time -r")
        .doesNotContain("aot-train");
  }
}
