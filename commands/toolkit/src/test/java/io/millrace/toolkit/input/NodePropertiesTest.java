package io.millrace.toolkit.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class NodePropertiesTest {
  @TempDir Path directory = Path.of("");

  @Test
  void laterAssignmentsWinAndMayBeEmpty() throws IOException {
    Path file = Files.writeString(directory.resolve("s"), "a=1\n# note\nb = two words \nc=3\n");
    Map<String, String> properties = NodeProperties.read(file);

    NodeProperties.override(properties, List.of("a=2", "a=x=y", "c="));

    assertThat(properties)
        .containsExactly(Map.entry("a", "x=y"), Map.entry("b", "two words"), Map.entry("c", ""));
  }

  private static final String TEXT = "log.dirs=/daten/größe\r\nnode.id=3\r\n";

  /// What editors write for the same text, with the byte order mark that each sets.
  static List<Arguments> encodings() {
    return List.of(
        Arguments.of("UTF-8", ""),
        Arguments.of("UTF-8", "\uFEFF"),
        Arguments.of("UTF-16LE", "\uFEFF"),
        Arguments.of("UTF-16BE", "\uFEFF"),
        Arguments.of("UTF-16LE", ""),
        Arguments.of("UTF-32LE", "\uFEFF"),
        Arguments.of("windows-1252", ""));
  }

  @ParameterizedTest
  @MethodSource("encodings")
  void everyEditorsFileIsTheSameConfiguration(String charset, String mark) throws IOException {
    Path file =
        Files.write(directory.resolve("s"), (mark + TEXT).getBytes(Charset.forName(charset)));

    assertThat(NodeProperties.read(file))
        .containsExactly(Map.entry("log.dirs", "/daten/größe"), Map.entry("node.id", "3"));
  }

  @Test
  void aDirectoryThatKafkaMadeIsFoundUnderTheNameThatKafkaRead() throws IOException {
    Path asKafkaReadIt =
        Files.createDirectory(
            directory.resolve(
                new String("größe".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)));
    Path file = Files.writeString(directory.resolve("s"), "log.dirs=" + directory + "/größe,/b\n");

    assertThat(NodeProperties.read(file)).containsEntry("log.dirs", asKafkaReadIt + ",/b");

    Files.createDirectory(directory.resolve("größe"));
    assertThat(NodeProperties.read(file)).containsEntry("log.dirs", directory + "/größe,/b");
  }

  @Test
  void spacesThatWebPagesBringAreNoPartOfAValue() throws IOException {
    Path file = Files.writeString(directory.resolve("s"), "\u00A0a\u00A0=\u00A01\u200A\n");

    assertThat(NodeProperties.read(file)).containsExactly(Map.entry("a", "1"));
  }

  @Test
  void aDirectoryIsNamedAsOne() {
    assertThatThrownBy(() -> NodeProperties.read(directory))
        .isInstanceOf(CommandFailure.class)
        .hasMessageEndingWith("it is a directory");
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(() -> NodeProperties.read(directory.resolve("none")))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("none")
        .hasMessageContaining("no such file");
  }

  @Test
  void devBindsTheLoopbackAddressOnly() {
    assertThat(NodeProperties.local(1, 9092, 9192, directory).get("listeners"))
        .isEqualTo("PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9192");
  }
}
