package io.millrace.acceptance.links;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.ecosystem.DatabaseServer;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenSearchServer;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Runs the commerce example's recipe for two regions, one of which is killed and returns.
@Exclusive
@OnlyMillrace
class CommerceRegionsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PAID = "status <> 'DECLINED'";

  private final String classPath;
  private final List<String> recipe;
  @AutoClose private final Mesh mesh = new Mesh();

  CommerceRegionsTest() throws IOException {
    classPath = ShopRegion.compile();
    recipe =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(ShopRegion.EXAMPLE.resolve("README.md")))
            .results()
            .map(block -> block.group(1))
            .toList();
  }

  @Test
  void everyOrderIsIndexedAndBilledOnceOrReported() throws IOException {
    try (var euDatabase = DatabaseServer.postgres();
        var usDatabase = DatabaseServer.postgres();
        var euSearch = new OpenSearchServer();
        var usSearch = new OpenSearchServer();
        var eu = new ShopRegion("eu", euDatabase, euSearch);
        var us = new ShopRegion("us", usDatabase, usSearch)) {
      mesh.start(List.of("eu", "us"), 1, false);
      run(recipe.get(0), eu, us);
      awaitNewInvoice(eu, us);
      Await.until(
          "a closed cut of all linked topics",
          () -> mesh.await("link status eu --profile us"),
          it -> it.contains("outside the link: 'millrace-connect-offset'\n"));

      // These orders are billed, but never mirrored.
      mesh.run("link pause eu --execute --profile us").expectSuccess();
      awaitNewInvoice(eu, eu);
      mesh.kill("eu");
      eu.kill();
      eu.crashDatabase();
      run(recipe.get(1), eu, us);
      awaitNewInvoice(us, us);
      Await.untilAsserted(
          "us bills the remaining orders of eu",
          () ->
              assertThat(invoices(eu, us))
                  .containsExactlyInAnyOrderElementsOf(orders(eu, us, "eu.events", "PAID")));

      mesh.restart("eu");
      run(recipe.get(2), eu, us);
      awaitNewInvoice(eu, us);
      assertThat(mesh.await("link report eu --profile us")).contains("eu.events.diverged");
      List<String> reported = orders(eu, eu, "eu.events.diverged", "PAID|DECLINED");
      assertThat(reported).isNotEmpty();
      for (ShopRegion home : List.of(eu, us)) {
        List<String> all =
            home.orders("true").stream().filter(it -> !reported.contains(it)).toList();
        List<String> paid = home.orders(PAID).stream().filter(all::contains).toList();
        for (ShopRegion region : List.of(eu, us)) {
          Await.untilAsserted(
              region.name + " has the orders of " + home.name,
              () -> {
                assertThat(region.indexed()).containsAll(all);
                assertThat(invoices(home, region)).containsAll(paid).doesNotHaveDuplicates();
              });
        }
      }
    }
  }

  /// Runs a block of the recipe with this test's addresses and directories.
  private void run(String block, ShopRegion eu, ShopRegion us) throws IOException {
    for (String line : block.lines().toList()) {
      ShopRegion region = line.matches(".*(eu.properties|--profile eu).*") ? eu : us;
      boolean background = line.endsWith(" &");
      String command =
          line.replaceAll("^\\S+ | &$", "")
              .replaceFirst(
                  "@127.0.0.1:\\d+",
                  ":" + ShopRegion.PASSWORD + "@127.0.0.1:" + region.database.port)
              .replace("connect-" + region.name, region.worker.toString());
      if (line.startsWith("$shop")) {
        String[] words = command.split(" ");
        words[0] =
            region.configure(bootstrap(region), bootstrap(region == eu ? us : eu)).toString();
        Program shop = Program.ofJava(classPath, "com.example.commerce.Main", words);
        if (background) {
          region.processes.add(shop.start());
        } else {
          shop.run().expectSuccess();
        }
      } else if (background) {
        region.processes.add(mesh.launch(command));
      } else if (command.startsWith("link report")) {
        mesh.await(command);
      } else {
        mesh.run(command).expectSuccess();
      }
    }
  }

  private String bootstrap(ShopRegion region) {
    return mesh.clients(region.name).bootstrap();
  }

  /// Waits until a region has the invoice of an order that is placed from now on.
  private void awaitNewInvoice(ShopRegion home, ShopRegion region) throws IOException {
    Set<String> earlier = Set.copyOf(home.orders("true"));
    Await.until(
        region.name + " has a new invoice of " + home.name,
        Await.PATIENCE.multipliedBy(3),
        Duration.ofSeconds(2),
        () -> invoices(home, region),
        it -> !earlier.containsAll(it));
  }

  private List<String> invoices(ShopRegion home, ShopRegion region) {
    return read(region, home.name + ".invoices").stream()
        .map(it -> home.orderId(it.key()))
        .toList();
  }

  private List<String> orders(ShopRegion home, ShopRegion region, String topic, String types)
      throws IOException {
    List<String> orders = new ArrayList<>();
    for (var record : read(region, topic)) {
      JsonNode event = JSON.readTree(record.value());
      if (event.path("type").asText().matches(types)) {
        orders.add(home.orderId(event.path("orderId").asText()));
      }
    }
    return orders;
  }

  private List<ConsumerRecord<String, String>> read(ShopRegion region, String topic) {
    return mesh.clients(region.name)
        .readAll(topic, "isolation.level", "read_committed", "allow.auto.create.topics", false);
  }
}
