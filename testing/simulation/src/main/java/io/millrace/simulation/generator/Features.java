package io.millrace.simulation.generator;

import io.millrace.log.config.LogConfig;
import io.millrace.metadata.placement.ReplicaPeers;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The features of programs, by their names in the coverage report.
public final class Features {
  private static final Map<String, Predicate<Program>> TESTS = new LinkedHashMap<>();

  static {
    for (Topology topology : Topology.values()) {
      TESTS.put(Words.of(topology), program -> program.topology() == topology);
    }
    TESTS.put("replicas", program -> program.scenario().replicas() > 1);
    TESTS.put("many-brokers", program -> ReplicaPeers.areLimited(program.scenario().nodes()));
    TESTS.put("regions", program -> program.scenario().spansRegions());
    TESTS.put("default-timers", program -> program.scenario().hasDefaultTimers());
    TESTS.put("compaction", anyTopic(Program.SharedTopic::isCompacted));
    TESTS.put("tiering", anyTopic(Program.SharedTopic::isTiered));
    TESTS.put("retention", anyTopic(topic -> topic.settings().has("retention.ms")));
    TESTS.put(
        "write-caching",
        anyTopic(topic -> topic.settings().is(LogConfig.WRITE_CACHING, "true"))
            .or(program -> program.scenario().durability() == Durability.PAGE_CACHE));
  }

  private Features() {}

  private static Predicate<Program> anyTopic(Predicate<Program.SharedTopic> test) {
    return program -> program.topics().stream().anyMatch(test);
  }

  public static List<String> all() {
    return Stream.concat(TESTS.keySet().stream(), Words.all(ClientKind.class).stream()).toList();
  }

  /// @param counts selects the clients
  public static List<String> of(Program program, Predicate<Program.Client> counts) {
    return Stream.concat(
            TESTS.entrySet().stream()
                .filter(test -> test.getValue().test(program))
                .map(Map.Entry::getKey),
            program.clients().stream().filter(counts).map(client -> Words.of(client.kind())))
        .toList();
  }
}
