package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.Test;

/// Runs the commands and client settings of the manual's recipe.
@OnlyMillrace
class ActiveActiveTest {
  private static final List<String> REGIONS = List.of("eu", "us", "ap");

  private record Reader(String region, boolean worker, Consumer<String, String> consumer) {}

  private final List<Reader> readers = new ArrayList<>();
  private final Map<String, Set<String>> viewed = new TreeMap<>();
  private final List<String> billed = new ArrayList<>();
  private final List<String> written = new ArrayList<>();
  private final String manual;

  ActiveActiveTest() throws IOException {
    manual = Files.readString(Suite.basedir().resolve("../../docs/operate/active-active.md"));
  }

  @Test
  void theRecipeProcessesEveryOrder() {
    run(1, false);
  }

  @Test
  void withThreeBrokersTlsAndAcls() {
    run(3, true);
  }

  private void run(int brokers, boolean secure) {
    try (var mesh = new Mesh()) {
      mesh.start(REGIONS, brokers, secure);
      commands("topic create").forEach(it -> mesh.run(it).expectSuccess());
      String plan = mesh.run(command("link mesh")).expectSuccess().out();
      assertThat(mesh.run(command("link mesh")).expectSuccess().out()).contains("0 links changed");
      assertThat(mesh.run("link mesh eu us --execute").err()).contains("also has the regions ap");
      String pattern =
          plan.lines()
              .map(String::strip)
              .filter(it -> it.startsWith("^"))
              .findFirst()
              .orElseThrow();
      assertThat(manual).contains(pattern);
      assertThat("dlq.orders").doesNotMatch(pattern);
      assertThat(mesh.await(command("link regions"))).contains("eu.orders  owner eu", "eu -> ap");
      for (String region : REGIONS) {
        startReaders(mesh, region, pattern);
        write(mesh, region, region);
      }
      awaitProcessed();

      readers.stream().filter(it -> it.region.equals("eu")).forEach(it -> it.consumer.close());
      readers.removeIf(it -> it.region.equals("eu"));
      List<String> backlog = Topics.write(mesh.clients("eu"), "eu.orders", "backlog", 4);
      backlog.forEach(order -> written.add(order + " in us"));
      Await.untilAsserted(
          "us has the backlog and the offsets",
          () -> {
            assertThat(Topics.values(mesh.clients("us"), "eu.orders")).containsAll(backlog);
            assertThat(Topics.committed(mesh.clients("us"), "billing"))
                .containsAllEntriesOf(Topics.committed(mesh.clients("eu"), "billing"));
          });
      mesh.kill("eu");
      mesh.run(command("link failover")).expectSuccess();
      write(mesh, "us", "eu");
      awaitProcessed();
      assertThat(mesh.run(command("link regions")).out())
          .contains("eu.orders  owner us", "eu.*  us -> ap", "eu did not respond");

      mesh.restart("eu");
      mesh.await(command("link report"));
      startReaders(mesh, "eu", pattern);
      awaitProcessed();
      assertThat(mesh.run(command("link mesh")).out()).contains("0 links changed");
      mesh.run(command("link reverse")).expectSuccess();
      pollUntil(() ->
          assertThat(readers)
              .filteredOn(Reader::worker)
              .allMatch(it -> it.consumer.subscription().equals(Set.of(it.region + ".orders"))));
      write(mesh, "eu", "eu");
      awaitProcessed();
      assertThat(mesh.await(command("link regions"))).contains("eu.orders  owner eu");
      String removal = "link mesh eu us ap --workers= --execute";
      assertThat(mesh.run(removal).err()).contains("billing", "--accept loses-offsets");
      assertThat(mesh.run(removal + " --accept loses-offsets").expectSuccess().out())
          .contains("7 links changed");
    }
  }

  private List<String> commands(String start) {
    return manual
        .lines()
        .filter(it -> it.startsWith("millrace " + start))
        .map(it -> it.substring("millrace ".length()))
        .toList();
  }

  private String command(String start) {
    return commands(start).getFirst();
  }

  private void startReaders(Mesh mesh, String region, String pattern) {
    for (boolean worker : List.of(true, false)) {
      Stream<String> settings =
          manual
              .lines()
              .filter(
                  it -> it.matches("[a-z.]+=[\\w-]+") && (worker || !it.startsWith("client.id")))
              .flatMap(it -> Stream.of(it.split("=")));
      var consumer =
          mesh.clients(region)
              .consumer(
                  Stream.concat(
                          settings,
                          Stream.of(
                              "group.id",
                              worker ? "billing" : "search",
                              "group.protocol",
                              "classic",
                              "enable.auto.commit",
                              "false"))
                      .toArray());
      consumer.subscribe(Pattern.compile(pattern));
      readers.add(new Reader(region, worker, consumer));
    }
  }

  private void write(Mesh mesh, String owner, String home) {
    Topics.write(mesh.clients(owner), home + ".orders", "order" + written.size(), 6)
        .forEach(order -> written.add(order + " in " + owner));
  }

  /// Each order is billed once, by its owner, and is in each running view.
  private void awaitProcessed() {
    pollUntil(() -> {
      assertThat(billed).containsExactlyInAnyOrderElementsOf(written);
      readers.forEach(it -> assertThat(viewed.get(it.region)).hasSameSizeAs(written));
    });
  }

  private void pollUntil(Runnable assertion) {
    Await.untilAsserted(
        "the consumers catch up",
        () -> {
          for (Reader reader : readers) {
            var records = reader.consumer.poll(Duration.ofMillis(20));
            for (var record : records) {
              if (reader.worker) {
                billed.add(record.value() + " in " + reader.region);
              } else {
                viewed.computeIfAbsent(reader.region, _ -> new TreeSet<>()).add(record.value());
              }
            }
            if (!records.isEmpty()) {
              reader.consumer.commitSync();
            }
          }
          assertion.run();
        });
  }
}
