package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenSearchServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commerce example's indexer and billing in two regions, one of which is killed and returns.
/// The test writes the events that the outboxes would.
@Exclusive
@OnlyMillrace
@Tag("long")
class CommerceRegionsTest {
  private final List<String> acknowledged = new ArrayList<>();

  @Test
  void everyOrderIsIndexedAndBilledOnceOrReported() throws IOException {
    try (var mesh = new Mesh();
        var euSearch = new OpenSearchServer();
        var usSearch = new OpenSearchServer()) {
      List<String> regions = List.of("eu", "us");
      mesh.start(regions, 1, false);
      regions.forEach(it ->
          mesh.run("topic create %1$s.events %1$s.invoices -p 2 --profile %1$s".formatted(it))
              .expectSuccess());
      mesh.run("link mesh eu us --workers commerce-billing --execute").expectSuccess();
      try (var _ = shop(mesh, "eu", euSearch);
          var _ = shop(mesh, "us", usSearch)) {
        regions.forEach(it -> order(mesh, it, it));
        awaitBilled(mesh, "us", acknowledged);
        Await.until(
            "whole transactions",
            () -> mesh.await("link status eu --profile us"),
            it -> it.contains("whole transactions"));
        mesh.run("link pause eu --execute --profile us").expectSuccess();
        order(mesh, "eu", "eu");
        awaitBilled(mesh, "eu", acknowledged);

        mesh.kill("eu");
        mesh.run("link failover eu --execute --profile us").expectSuccess();
        regions.forEach(it -> order(mesh, "us", it));
        mesh.restart("eu");
        assertThat(mesh.await("link report eu --profile us")).contains("eu.events.diverged");
        order(mesh, "us", "eu");
        mesh.run("link reverse eu --execute --profile eu").expectSuccess();
        order(mesh, "eu", "eu");

        List<String> kept = new ArrayList<>(acknowledged);
        kept.removeAll(keys(mesh, "eu", "eu.events.diverged").toList());
        assertThat(kept).hasSize(acknowledged.size() - 10);
        regions.forEach(it -> awaitBilled(mesh, it, kept));
        for (OpenSearchServer search : List.of(euSearch, usSearch)) {
          Await.untilAsserted(
              "the index",
              () ->
                  assertThat(search.get("/orders/_search?size=100").findValuesAsText("_id"))
                      .map(id -> id.substring(id.indexOf('-') + 1))
                      .containsAll(kept));
        }
      }
    }
  }

  private static Program.Running shop(Mesh mesh, String region, OpenSearchServer search)
      throws IOException {
    Path config =
        Files.write(
            Suite.scratchDirectory("shop").resolve("commerce.properties"),
            List.of(
                "regions=eu,us",
                "region=" + region,
                "instance.id=1",
                "opensearch.url=" + search.url(),
                "kafka.bootstrap.servers=" + mesh.clients(region).bootstrap()));
    Path main =
        Suite.basedir()
            .resolve("../../examples/commerce/src/main/java/com/example/commerce/Main.java");
    return Program.ofJava(
            Suite.classPath(), main.toString(), config.toString(), "indexer", "billing")
        .start();
  }

  private void order(Mesh mesh, String owner, String home) {
    try (var producer = mesh.clients(owner).producer()) {
      for (int i = 0; i < 10; i++) {
        String id = String.valueOf(acknowledged.size() + 1);
        Clients.get(
            producer.send(
                new ProducerRecord<>(
                    home + ".events",
                    id,
                    "{\"type\": \"PAID\", \"sku\": \"a\", \"cents\": 5, \"orderId\": "
                        + id
                        + "}")));
        acknowledged.add(id);
      }
    }
  }

  private static void awaitBilled(Mesh mesh, String region, List<String> orders) {
    Await.untilAsserted(
        "one invoice for each order in " + region,
        () ->
            assertThat(
                    Stream.of("eu.invoices", "us.invoices")
                        .flatMap(topic -> keys(mesh, region, topic)))
                .containsExactlyInAnyOrderElementsOf(orders));
  }

  private static Stream<String> keys(Mesh mesh, String region, String topic) {
    return mesh
        .clients(region)
        .readAll(topic, "isolation.level", "read_committed", "allow.auto.create.topics", false)
        .stream()
        .map(it -> it.key());
  }
}
