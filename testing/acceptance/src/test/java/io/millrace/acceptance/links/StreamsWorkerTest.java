package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams as a worker, in a system that begins with a topic without a prefix.
@OnlyMillrace
class StreamsWorkerTest {
  private static final String PATTERN = "^((eu|us|ap)[.])?orders$";
  private static final String HELD = "held-0";

  @AutoClose private final Mesh mesh = new Mesh();
  @TempDir private Path state;
  private final CountDownLatch holding = new CountDownLatch(1);
  private final CountDownLatch returned = new CountDownLatch(1);
  private final List<String> orders = new ArrayList<>();

  @Test
  void anOrderThatIsHeldDuringADrillGetsOneInvoice() throws InterruptedException {
    assertThat(Suite.basedir().resolve("../../docs/operate/active-active.md"))
        .content()
        .contains(PATTERN);
    mesh.start(List.of("eu", "us"), 1, false);
    mesh.run("topic create orders eu.orders eu.invoices -p 1 --profile eu").expectSuccess();
    mesh.run("topic create us.orders -p 1 --profile us").expectSuccess();
    write("eu", "orders", "old");
    mesh.run("link mesh eu us --workers billing --execute").expectSuccess();

    try (var _ = startBilling("eu");
        var _ = startBilling("us")) {
      write("eu", "eu.orders", "before");
      awaitInvoices("eu");
      write("eu", "eu.orders", "held");
      assertThat(holding.await(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();

      mesh.run("link reverse eu --execute --timeout 60 --profile us").expectSuccess();
      awaitInvoices("us");
      mesh.run("link reverse eu --execute --timeout 60 --profile eu").expectSuccess();
      returned.countDown();

      write("eu", "eu.orders", "after");
      awaitInvoices("eu");
      mesh.await("link regions eu us");
    }
  }

  private void write(String region, String topic, String prefix) {
    orders.addAll(Topics.write(mesh.clients(region), topic, prefix, 3));
  }

  private void awaitInvoices(String region) {
    List<String> invoices =
        Await.until(
            region + " has all invoices",
            () -> Topics.values(mesh.clients(region), "eu.invoices"),
            it -> it.containsAll(orders));
    assertThat(invoices).doesNotHaveDuplicates();
  }

  private KafkaStreams startBilling(String region) {
    var builder = new StreamsBuilder();
    builder.<String, String>stream(Pattern.compile(PATTERN))
        .peek((_, order) -> {
          if (region.equals("eu") && order.equals(HELD)) {
            hold();
          }
        })
        .to((_, _, input) ->
            input.topic().equals("orders")
                ? "eu.invoices"
                : input.topic().replace("orders", "invoices"));
    var properties = new Properties();
    properties.put("application.id", "billing");
    properties.put("client.id", "region-worker-" + region);
    properties.put("bootstrap.servers", mesh.clients(region).bootstrap());
    properties.put("processing.guarantee", "exactly_once_v2");
    properties.put("metadata.max.age.ms", "1000");
    properties.put("heartbeat.interval.ms", "1000");
    properties.put("default.key.serde", Serdes.StringSerde.class);
    properties.put("default.value.serde", Serdes.StringSerde.class);
    properties.put("state.dir", state.resolve(region).toString());
    var streams = new KafkaStreams(builder.build(), properties);
    streams.start();
    return streams;
  }

  private void hold() {
    holding.countDown();
    try {
      // Ends the wait if the test has failed.
      var _ = returned.await(4, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }
}
