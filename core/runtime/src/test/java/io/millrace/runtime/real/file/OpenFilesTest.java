package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class OpenFilesTest {

  private static final int EMFILE = 24;

  private int runs;

  @Test
  void tellsTheLimitFromOtherErrorsInTheUsersLanguage() {
    assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, "Too many open files")))
        .isTrue();
    if (LibC.supported()) {
      String text = LibC.errorText(EMFILE);
      assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, text))).isTrue();
    }
    assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, "Input/output error")))
        .isFalse();
    assertThat(OpenFiles.areTooMany(new NoSuchFileException("Too many open files"))).isFalse();
  }

  @Test
  void aStepThatFindsNoFileLeftGetsSpareOnes() throws IOException {
    OpenFiles files = new OpenFiles();
    files.withSpare(() -> {
      if (runs++ == 0) {
        throw new FileLimitException(Path.of("vote"), null);
      }
    });
    assertThat(runs).isEqualTo(2);
    assertThatThrownBy(() ->
            files.withSpare(() -> {
              throw new FileLimitException(Path.of("vote"), null);
            }))
        .isInstanceOf(FileLimitException.class)
        .hasMessageContaining("ulimit -n");
  }

  @Test
  void knowsTheLimit() {
    assertThat(OpenFiles.limit()).isPositive();
  }
}
