package io.millrace.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.reference.SettingProbe.Place;
import io.millrace.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;

/// Each value that the latest release's [SettingProbe] has accepted is still accepted in the same
/// place.
class ReleasedSettingsTest {
  private static final Path RELEASES =
      Path.of("../../testing/acceptance/src/test/resources/releases");

  @Test
  void everyValueThatAReleaseAcceptedIsStillAccepted() throws Exception {
    Set<String> accepted = recorded();
    assertThat(accepted).contains("ALL_BROKERS log.flush.interval.ms -1");

    var probe = new SettingProbe();
    List<String> refused = new ArrayList<>();
    for (String line : accepted) {
      String[] words = line.split(" ");
      if (probe.refusal(Place.valueOf(words[0]), words[1], words[2]) instanceof String reason) {
        refused.add(line + ": " + reason);
      }
    }

    assertThat(refused).isEmpty();
  }

  /// Kafka's rules for a topic also judge the defaults that it inherits.
  @Test
  void noAcceptedDefaultPreventsCreatingOrDescribingTopics() throws Exception {
    List<String> failed = new ArrayList<>();
    for (String line : recorded()) {
      String[] words = line.split(" ");
      if (line.startsWith("FILE log.") && words[2].matches("-?\\d+")) {
        var node = NodeConfig.parse(Map.of(words[1], words[2]));
        try {
          LogConfig.fromProps(node.values().topicDefaults(), new Properties());
        } catch (ConfigException e) {
          failed.add(line + ": " + e.getMessage());
        }
        if (new SettingProbe(node).refusal(Place.TOPIC, "segment.ms", "5000")
            instanceof String reason) {
          failed.add(line + ": " + reason);
        }
      }
    }

    assertThat(failed).isEmpty();
  }

  /// Lines `PLACE KEY VALUE`.
  private static Set<String> recorded() throws IOException {
    Set<String> all = new TreeSet<>();
    try (Stream<Path> releases = Files.list(RELEASES)) {
      for (Path file :
          releases.map(it -> it.resolve("values.txt")).filter(Files::exists).toList()) {
        for (String line : Files.readAllLines(file)) {
          String[] words = line.split(" ");
          Stream.of(words).skip(2).forEach(it -> all.add(words[0] + " " + words[1] + " " + it));
        }
      }
    }
    return all;
  }
}
