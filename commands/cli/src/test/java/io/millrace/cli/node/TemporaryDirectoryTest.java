package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TemporaryDirectoryTest {
  @Test
  void deletesItselfAndOldSiblingsButNoRecentOne() throws IOException {
    String prefix = UUID.randomUUID().toString();
    try (var old = TemporaryDirectory.create(prefix);
        var recent = TemporaryDirectory.create(prefix)) {
      Files.createFile(old.path().resolve("file"));
      Files.setLastModifiedTime(old.path(), FileTime.fromMillis(0));

      var next = TemporaryDirectory.create(prefix);
      next.close();

      assertThat(old.path()).doesNotExist();
      assertThat(recent.path()).exists();
      assertThat(next.path()).doesNotExist();
    }
  }
}
