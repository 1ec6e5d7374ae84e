package io.millrace.acceptance.flights;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Flights by airport of origin fill one partition of six by 28 %. The broker names the airports,
/// and producers of any age send them elsewhere by its plan.
@OnlyMillrace
class HotPartitionTest {
  private static final int PARTITIONS = 6;

  @RegisterExtension static final Broker BROKER = Broker.judged();

  @Test
  void busyKeysAreFoundAndAPlanMakesThePartitionsEven() throws Exception {
    Path lines = Flights.asLines();
    Path plan = lines.resolveSibling("placement.properties");
    try {
      String hot = BROKER.clients().topic("flights", PARTITIONS);
      write(Suite.classPath(), hot, lines);
      assertThat(fullest(hot)).isBetween(0.27, 0.29);

      assertThat(run("topic", "hot", hot).out())
          .contains("takes 28 % where 17 % would be even, because its two busiest keys, ")
          .containsPattern("± \\d\\.\\d  partition 2  LAX")
          .contains("DFW", "ORD", "millrace topic hot " + hot + " --plan ");
      JsonNode before = new ObjectMapper().readTree(run("topic", "hot", hot, "--json").out());
      assertThat(
              before.path("partitions").path(1).path("keys").findValuesAsText("key").subList(0, 2))
          .containsExactlyInAnyOrder("DFW", "ORD");
      assertThat(run("topic", "hot").out()).as("it is found without its name").contains(hot + ": ");

      String planned = run("topic", "hot", hot, "--plan", "5").out();
      for (String client : List.of("2.8", "3.9", "")) {
        String topic = BROKER.clients().topic("placed", PARTITIONS);
        Files.writeString(plan, planned.replace("topics=" + hot, "topics=" + hot + "," + topic));
        String classPath = client.isEmpty() ? Suite.classPath() : FlightClient.oldClients(client);
        write(
            classPath + File.pathSeparator + library(),
            topic,
            lines,
            "partitioner.class=io.millrace.clients.PinnedKeysPartitioner",
            "millrace.placement.file=" + plan);

        assertThat(fullest(topic)).as("with client " + client).isLessThan(0.20);
        JsonNode after = new ObjectMapper().readTree(run("topic", "hot", topic, "--json").out());
        assertThat(after.path("hot")).isEmpty();
      }
    } finally {
      Suite.delete(lines.getParent());
    }
  }

  private static void write(String classPath, String topic, Path lines, String... settings) {
    String[] words = {"write", BROKER.bootstrap(), topic, lines.toString(), "none"};
    FlightClient.javaFlights(
        classPath, Stream.of(words, settings).flatMap(Stream::of).toArray(String[]::new));
  }

  private static Path library() throws IOException {
    try (Stream<Path> jars = Files.list(Millrace.libraries())) {
      return jars.filter(jar -> jar.getFileName().toString().startsWith("millrace-clients-"))
          .findFirst()
          .orElseThrow(() -> new AssertionError("the distribution has no millrace-clients"));
    }
  }

  /// The part of all records that the fullest partition has.
  private static double fullest(String topic) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new TreeMap<>((a, b) -> a.partition() - b.partition());
    IntStream.range(0, PARTITIONS)
        .forEach(index -> ends.put(new TopicPartition(topic, index), OffsetSpec.latest()));
    try (Admin admin = Millrace.admin(BROKER.bootstrap())) {
      return admin.listOffsets(ends).all().get().values().stream()
              .mapToLong(ListOffsetsResultInfo::offset)
              .max()
              .orElseThrow()
          / (double) Flights.COUNT;
    }
  }

  private static Program.Ended run(String... words) {
    return BROKER.run(words).expectSuccess();
  }
}
