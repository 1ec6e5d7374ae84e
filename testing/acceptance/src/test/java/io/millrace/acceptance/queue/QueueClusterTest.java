package io.millrace.acceptance.queue;

import static io.millrace.acceptance.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's additions, its commands, and failures, on three nodes.
@OnlyMillrace
class QueueClusterTest {
  private static final Map<String, String> LETTER_TOPIC =
      Map.of("errors.deadletterqueue.group.enable", "true");

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("queues"),
          Stream.concat(
                  JobQueue.QUICK.entrySet().stream().map(Object::toString),
                  Stream.of(PreferredLeaders.DISABLED))
              .toArray(String[]::new));

  private final Clients clients = new Clients(CLUSTER.bootstrap());

  @AfterEach
  void close() {
    clients.close();
  }

  private String replicated(String name, int partitions, Map<String, String> settings) {
    clients.create(new NewTopic(name, partitions, (short) 3).configs(settings));
    return name;
  }

  @Test
  void aRecordWaitsForItsDeadLetterAndIsSentBackFromItsHeaders() {
    String letters = Suite.unique("dlq.late");
    JobQueue queue =
        JobQueue.create(
                clients,
                "errors.deadletterqueue.topic.name=" + letters,
                "errors.deadletterqueue.copy.headers.enable=true")
            .send("a");
    queue.work(1, _ -> AcknowledgeType.REJECT);
    Await.until(
        "a warning",
        () -> CLUSTER.run("health").out(),
        it -> it.contains(letters + ": the topic does not exist"));
    assertThat(queue.lag()).isEqualTo(1);

    replicated(letters, 1, LETTER_TOPIC);
    queue.awaitLag(0);
    var letter = queue.awaitRecords(letters, 1).getFirst();
    assertThat(letter.value()).isNull();
    assertThat(JobQueue.headers(letter)).containsEntry("trace", "a");

    CLUSTER.millrace("topic", "send-back", letters, "--execute");
    var again = queue.awaitRecords(queue.topic(), 2).getLast();
    assertThat(again.key() + " " + again.value() + " " + JobQueue.headers(again))
        .isEqualTo("key-a a {trace=a}");

    clients.trim(queue.partition(), 1);
    assertThat(CLUSTER.run("topic", "send-back", letters, "--again", "--execute").err())
        .contains("no longer exists");

    get(clients.admin().deleteTopics(List.of(queue.topic())).all());
    replicated(queue.topic(), 1, Map.of());
    queue.send("unrelated");
    assertThat(CLUSTER.run("topic", "send-back", letters, "--again", "--execute").err())
        .contains("no longer exists");
  }

  @Test
  void commandsAndMetricsShowTheRecordThatHoldsTheWindow() {
    JobQueue queue = JobQueue.create(clients, "share.retry.backoff.ms=600000").send("a");
    assertThatThrownBy(() -> queue.set("share.retry.backoff.ms=-1"))
        .isInstanceOf(InvalidConfigurationException.class);
    queue.work(1, _ -> AcknowledgeType.RELEASE);
    queue.send("b", "c", "d");

    assertThat(
            CLUSTER.millrace("consume", queue.topic(), "--share-group", queue.group(), "-n", "2"))
        .isEqualTo("b\nc\n");
    var described =
        Await.until(
            "reports of all brokers",
            () -> CLUSTER.run("group", "describe", queue.group()),
            it -> !it.err().contains("unknown"));
    assertThat(described.out()).contains("lag 2", "locked 0", "offset 0 waits for its retry");
    assertThat(CLUSTER.json("group", "lag", queue.group()).path("lag").asInt()).isEqualTo(2);
    String labels =
        "{group=\"" + queue.group() + "\",topic=\"" + queue.topic() + "\",partition=\"0\"} ";
    Await.untilAsserted(
        "metrics",
        () ->
            assertThat(metrics())
                .contains(
                    "millrace_share_lag" + labels + 2,
                    "millrace_share_backoff_records" + labels + 1));
    assertThat(queue.accept(1)).containsExactly("d#1");

    CLUSTER.millrace("group", "reset-offsets", queue.group(), "--to-earliest", "--execute");
    assertThat(
            CLUSTER.millrace(
                "consume", queue.topic(), "--share-group", queue.group(), "--idle-timeout", "2"))
        .isEqualTo("a\nb\nc\nd\n");
    assertThat(CLUSTER.millrace("group", "delete-offsets", queue.group(), "-t", queue.topic()))
        .contains("1 offsets deleted");
  }

  private static List<String> metrics() throws IOException {
    List<String> lines = new ArrayList<>();
    for (JsonNode node : CLUSTER.nodes()) {
      try (var page =
          java.net
              .URI
              .create("http://localhost:" + node.path("metrics_port").asInt() + "/metrics")
              .toURL()
              .openStream()) {
        new String(page.readAllBytes(), UTF_8)
            .lines()
            .filter(it -> it.startsWith("millrace_share"))
            .forEach(lines::add);
      }
    }
    return lines;
  }

  /// Each node is killed once, so every leader and both coordinators fail over.
  @Test
  void noJobIsLostOrRepeatedAfterItsAcceptWhenNodesAndWorkersAreKilled() {
    String letters = replicated(Suite.unique("dlq.jobs"), 1, LETTER_TOPIC);
    JobQueue queue =
        JobQueue.on(
            clients,
            replicated(Suite.unique("jobs"), 3, Map.of()),
            "errors.deadletterqueue.topic.name=" + letters,
            "errors.deadletterqueue.copy.record.enable=true",
            "share.session.timeout.ms=6000");
    Program program =
        Program.ofJava(
            Suite.classPath(),
            WorkerMain.class.getName(),
            CLUSTER.bootstrap(),
            queue.topic(),
            queue.group());
    int jobs = 0;
    String events;
    try (var victim = program.start();
        var survivor = program.start();
        var producer = clients.producer()) {
      for (int node = 1; node <= 3; node++) {
        Program.Running watched = node == 1 ? victim : survivor;
        int before = watched.out().length();
        int first = jobs;
        AtomicInteger next = new AtomicInteger(first);
        Await.untilTrue(
            "jobs in progress",
            () -> {
              for (int i = 0; i < (next.get() - first < 300 ? 100 : 1); i++) {
                producer.send(
                    new ProducerRecord<>(
                        queue.topic(),
                        next.get() % 3,
                        null,
                        Integer.toString(next.getAndIncrement())));
              }
              return next.get() - first >= 300 && watched.out().length() > before;
            });
        jobs = next.get();
        victim.handle().destroyForcibly();
        ProcessHandle process =
            ProcessHandle.of(CLUSTER.nodes().get(node - 1).path("pid").asLong()).orElseThrow();
        process.destroyForcibly();
        producer.flush();
        queue.awaitLag(0);
        CLUSTER.restart(node);
        awaitInSync(
            queue.topic(),
            letters,
            Topic.SHARE_GROUP_STATE_TOPIC_NAME,
            Topic.GROUP_METADATA_TOPIC_NAME);
      }
      events = victim.out() + "\n" + survivor.out();
    }

    Set<Integer> dead =
        clients.readAll(letters).stream()
            .map(it -> Integer.valueOf(it.value()))
            .collect(Collectors.toSet());
    Map<Integer, Long> accepted = times(events, "accepted", Math::min);
    Map<Integer, Long> confirmed = times(events, "confirmed", Math::min);
    Map<Integer, Long> lastDelivery = times(events, "delivered", Math::max);
    assertThat(IntStream.range(0, jobs))
        .allMatch(job -> accepted.containsKey(job) || dead.contains(job));
    assertThat(confirmed.keySet())
        .hasSizeGreaterThan(jobs / 2)
        .doesNotContainAnyElementsOf(dead)
        .allMatch(job -> lastDelivery.get(job) < confirmed.get(job));
  }

  private void awaitInSync(String... topics) {
    Await.untilTrue(
        "all replicas in sync",
        () ->
            get(clients.admin().describeTopics(List.of(topics)).allTopicNames()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == 3));
  }

  private static Map<Integer, Long> times(String events, String kind, BinaryOperator<Long> merge) {
    return events
        .lines()
        .filter(it -> it.startsWith(kind + " ") && it.endsWith(" ."))
        .map(it -> it.split(" ", -1))
        .collect(Collectors.toMap(it -> Integer.valueOf(it[1]), it -> Long.valueOf(it[2]), merge));
  }
}
