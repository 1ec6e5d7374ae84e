package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputCheckTest {
  @TempDir Path directory;

  @Test
  void everyDoubtfulLineIsNamed() throws IOException {
    Path file = Files.writeString(directory.resolve("orders"), "a:1\nb\nc:3\nd\n");

    try (Input input = FileInput.of(file)) {
      assertThatThrownBy(() -> check(input, "-K", ":"))
          .isInstanceOfSatisfying(
              CommandFailure.class, failure -> assertThat(failure.exitCode()).isEqualTo(2))
          .hasMessageContaining("nothing was written")
          .hasMessageContaining("line 2: ")
          .hasMessageContaining("line 4: ");
    }
  }

  @Test
  void theInputIsReadAgainAfterTheCheck() throws IOException {
    Path file = Files.writeString(directory.resolve("orders"), "a:1\n");
    for (Input input : new Input[] {FileInput.of(file), stream("a:1\n")}) {
      try (input) {
        check(input, "-K", ":");

        assertThat(input.all().readAllBytes()).asString().isEqualTo("a:1\n");
      }
    }
  }

  @Test
  void aPipeThatPausesIsCheckedAsFarAsItCame() throws IOException {
    try (var writing = new PipedOutputStream();
        Input input = new StreamInput(new PipedInputStream(writing))) {
      writing.write("{\"a\":1}\n{\"a\"".getBytes(StandardCharsets.UTF_8));
      writing.flush();

      assertThatCode(() -> check(input, "--key-field", "a")).doesNotThrowAnyException();
      assertThat(input.isWhole()).isFalse();

      writing.write(":2}\n".getBytes(StandardCharsets.UTF_8));
      writing.close();
      assertThat(input.all().readAllBytes()).asString().isEqualTo("{\"a\":1}\n{\"a\":2}\n");
    }
  }

  @Test
  void aFailureOfTheInputIsNotItsEnd() throws IOException {
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("Is a directory");
          }
        };
    try (Input input = new StreamInput(broken)) {
      assertThatThrownBy(() -> check(input)).hasMessage("Is a directory");
    }
  }

  @Test
  void aDirectoryIsNoInput() {
    assertThatThrownBy(() -> FileInput.of(directory)).hasMessageContaining("it is a directory");
  }

  private static Input stream(String text) {
    return new StreamInput(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static void check(Input input, String... options) throws IOException {
    InputCheck.require("orders", input, Reading.options(options), _ -> {});
  }
}
