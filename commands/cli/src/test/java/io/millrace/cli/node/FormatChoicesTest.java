package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FormatChoicesTest {

  @Test
  void featuresAreNamesAndLevels() {
    var format = new FormatChoices();
    format.features = List.of("kraft.version=1", "group.version=0");
    assertThat(format.featureLevels())
        .containsExactly(
            Map.entry("kraft.version", (short) 1), Map.entry("group.version", (short) 0));

    format.features = List.of("kraft.version");
    assertThatThrownBy(format::featureLevels)
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("kraft.version");
  }

  @Test
  void initialControllersAndNoneExcludeEachOther() {
    var format = new FormatChoices();
    format.initialControllers = "1@localhost:9093:AAAAAAAAAAAAAAAAAAAAAA";
    format.noInitialControllers = true;

    assertThatThrownBy(format::options).isInstanceOf(CommandFailure.class);
  }
}
