package io.millrace.cli.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandRun;
import io.millrace.toolkit.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A password is the first line of what is given, and no message repeats it.
class PasswordInputTest {
  @TempDir Path directory;

  private static String read(PasswordInput input, String given) {
    byte[] bytes = given.getBytes(StandardCharsets.UTF_8);
    OutputStream nowhere = OutputStream.nullOutputStream();
    return input.read(Console.to(new ByteArrayInputStream(bytes), nowhere, nowhere), "alice");
  }

  @ParameterizedTest
  @ValueSource(strings = {" pässword ", " pässword \n", " pässword \r\n", " pässword \nmore\n"})
  void thePasswordIsTheFirstLineAsItStands(String given) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), given);
    PasswordInput ofFile = new PasswordInput();
    ofFile.file = file.toString();
    PasswordInput dash = new PasswordInput();
    dash.file = "-";

    assertThat(read(new PasswordInput(), given)).isEqualTo(" pässword ");
    assertThat(read(ofFile, "other")).isEqualTo(" pässword ");
    assertThat(read(dash, given)).isEqualTo(" pässword ");
  }

  @Test
  void whatIsNoPasswordIsRefused() {
    PasswordInput missing = new PasswordInput();
    missing.file = directory.resolve("missing").toString();

    assertThatThrownBy(() -> read(new PasswordInput(), "\n")).hasMessage("the password is empty");
    assertThatThrownBy(() -> read(new PasswordInput(), "x".repeat(5_000)))
        .hasMessage("the password is longer than 4096 bytes");
    assertThatThrownBy(() -> read(missing, "other")).hasMessageContaining("missing");
  }

  @Test
  void anArgumentIsNoPassword() {
    CommandRun run = CommandRun.of("user", "add", "alice", "secret-word");

    assertThat(run.status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"User:", "*", ""})
  void namesAreJudgedBeforeTheClusterIsAsked(String name) {
    assertThat(CommandRun.of("user", "remove", name, "-b", "127.0.0.1:1").err())
        .contains("is not a valid user name");
  }
}
