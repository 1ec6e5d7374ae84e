package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/// A page of the manual, for tests that run its code.
public final class ManualPage {
  private final String text;

  /// @param path below `docs`
  public ManualPage(String path) throws IOException {
    text = Files.readString(Suite.basedir().resolve("../../docs").resolve(path));
  }

  /// The code blocks in this language, of which there must be at least one.
  public List<String> blocks(String language) {
    List<String> blocks =
        Pattern.compile("(?s)```" + language + "\n(.*?)```")
            .matcher(text)
            .results()
            .map(block -> block.group(1))
            .toList();
    assertThat(blocks).as("blocks of %s", language).isNotEmpty();
    return blocks;
  }
}
