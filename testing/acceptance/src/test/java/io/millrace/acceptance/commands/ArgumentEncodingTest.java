package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command gets its arguments as they were typed, or refuses them.
@OnlyMillrace
class ArgumentEncodingTest {
  @TempDir Path directory;

  /// @param name in the escapes of `printf`, so that this JVM's locale does not matter
  private Program.Ended setProfile(String locale, String name) {
    return Program.of(
            Path.of("/bin/sh"),
            "-c",
            "unset LC_ALL LC_CTYPE LANG; exec env $1 \"$0\" profile set \"$(printf \"$2\")\" -b h:1",
            Millrace.launcher().toString(),
            locale,
            name)
        .with("XDG_CONFIG_HOME", directory.toString())
        .run();
  }

  @Test
  void utf8WorksWithoutALocale() {
    for (String locale : new String[] {"", "LC_ALL=C", "LANG=xx_XX.UTF-8"}) {
      assertThat(setProfile(locale, "B\\303\\274ro").expectSuccess().out())
          .as(locale)
          .startsWith("profile Büro is");
    }
  }

  @Test
  void otherBytesAreRefusedButATypedReplacementCharacterIsNot() {
    Program.Ended latin1 = setProfile("", "B\\374ro");

    assertThat(latin1.exitCode()).isEqualTo(2);
    assertThat(latin1.err()).contains("argument 3 is not valid text");
    setProfile("", "B\\357\\277\\275ro").expectSuccess();
  }
}
