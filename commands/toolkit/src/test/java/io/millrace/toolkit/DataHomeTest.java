package io.millrace.toolkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DataHomeTest {
  @Test
  void followsTheXdgSpecification() {
    assertThat(DataHome.of(Map.of("XDG_DATA_HOME", "/data", "HOME", "/home/a")))
        .isEqualTo(Path.of("/data/millrace"));
    assertThat(DataHome.of(Map.of("HOME", "/home/a")))
        .isEqualTo(Path.of("/home/a/.local/share/millrace"));
  }
}
