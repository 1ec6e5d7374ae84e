package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.cluster.Ports;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class RegionOptionsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--delay=60ms",
        "--regions=eu",
        "--regions=eu,eu",
        "--regions=eu/a,us",
        "--regions=a,b,c,d",
        "--regions=a,b --delay=501ms",
        "--regions=a,b --delay=soon"
      })
  void rejectsInvalidRegionOptions(String arguments) {
    RegionOptions options = CommandLine.populateCommand(new RegionOptions(), arguments.split(" "));

    assertThatThrownBy(() -> options.plan(Ports.from(9092, 3))).isInstanceOf(CommandFailure.class);
  }
}
