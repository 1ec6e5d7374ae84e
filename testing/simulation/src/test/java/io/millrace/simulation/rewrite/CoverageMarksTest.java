package io.millrace.simulation.rewrite;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CoverageMarksTest {

  /// Else a change of the code has taken its place away, and nobody would ever come by.
  @ParameterizedTest
  @EnumSource
  void everyMarkHasItsPlace(CoverageMark mark) throws IOException {
    String owner = mark.owner();
    if (owner != null) {
      assertThat(new String(CoverageMarks.mark(mark, classFile(owner)), ISO_8859_1))
          .contains(CoverageMarks.class.getName().replace('.', '/'));
    }
  }

  private static byte[] classFile(String name) throws IOException {
    String path = name.replace('.', '/') + ".class";
    try (InputStream in = CoverageMark.class.getClassLoader().getResourceAsStream(path)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }
}
