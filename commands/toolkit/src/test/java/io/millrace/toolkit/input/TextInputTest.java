package io.millrace.toolkit.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
  private static final String TEXT = "a=1\nklíč 顿 👨\u200d💻\n";
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aByteOrderMarkTellsTheEncodingAndIsNoText(String encoding) throws IOException {
    byte[] saved = ("\uFEFF" + TEXT).getBytes(Charset.forName(encoding));

    assertThat(text(saved, null)).isEqualTo(TEXT);
    assertThat(text(saved, WINDOWS)).as("a mark is surer than a name").isEqualTo(TEXT);
  }

  @Test
  void longTextSurvivesItsChunks() throws IOException {
    String text = "x" + "👨".repeat(20_000);

    assertThat(text(("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE), null)).isEqualTo(text);
  }

  @Test
  void binaryRecordsPassAsTheyAre() throws IOException {
    byte[][] records = {
      {(byte) 0xff, 0, 7}, {(byte) 0xff, (byte) 0xfe, 0, 1, 10}, {'a', 0, 'b', 0, 10}, {}
    };
    for (byte[] bytes : records) {
      assertThat(TextInput.utf8(new ByteArrayInputStream(bytes), null).readAllBytes())
          .isEqualTo(bytes);
    }
  }

  @Test
  void aNamedEncodingIsUsed() throws IOException {
    assertThat(text("Grüße €".getBytes(WINDOWS), WINDOWS)).isEqualTo("Grüße €");
  }

  @Test
  void bytesThatTheEncodingDoesNotKnowAreNamed() {
    byte[] torn = {(byte) 0xff, (byte) 0xfe, 'a', 0, '\n', 0, 0, (byte) 0xdc, 'b', 0};

    assertThatThrownBy(() ->
            TextInput.utf8(new ByteArrayInputStream(torn), StandardCharsets.US_ASCII)
                .readAllBytes())
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("US-ASCII");
  }

  @Test
  void whatIsNoFileIsNamed() {
    assertThatThrownBy(() -> TextInput.open(directory)).hasMessageContaining("it is a directory");
    assertThatThrownBy(() -> TextInput.open(directory.resolve("absent")))
        .hasMessageContaining("there is no such file");
  }

  private static String text(byte[] saved, @Nullable Charset declared) throws IOException {
    byte[] utf8 = TextInput.utf8(new ByteArrayInputStream(saved), declared).readAllBytes();
    return new String(utf8, StandardCharsets.UTF_8);
  }
}
