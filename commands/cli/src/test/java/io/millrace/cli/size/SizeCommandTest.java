package io.millrace.cli.size;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.sizing.CpuTerm;
import io.millrace.cli.CommandRun;
import io.millrace.log.budget.ProducerBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizeCommandTest {

  @Test
  void aWeekOfOneGigabytePerSecondIsLimitedByDiskSpace() throws IOException {
    JsonNode sizing = untiered("");

    assertThat(sizing.at("/resources/disk_space/total").asDouble()).isEqualTo(1.8144e15);
    assertThat(sizing.path("limit").asText()).isEqualTo("disk_space");
    assertThat(sizing.path("nodes").asInt()).as("75.6 nodes of 24 TB, in 3 zones").isEqualTo(78);
  }

  @Test
  void theRemainingZonesCanServeAllReaders() throws IOException {
    JsonNode sizing = untiered("--retention-days 0.01 --readers 29 --network-gbit 8");

    // 30 GB/s at 0.6 GB/s per node take 50 nodes in two zones.
    assertThat(sizing.at("/resources/network_out/nodes_needed").asDouble())
        .isCloseTo(75, withinPercentage(0.01));
  }

  @Test
  void unbatchedMessagesAreLimitedByCpu() throws IOException {
    assertThat(untiered("--message-bytes 10 --batch-bytes 1").path("limit").asText())
        .isEqualTo("cpu");
  }

  @Test
  void aYearOfASlowTopicIsSplitIntoPartitionsThatFitOnADisk() throws IOException {
    JsonNode sizing =
        new ObjectMapper()
            .readTree(
                CommandRun.of(
                        "size", "--messages-per-second=5,000", "--retention-days=1y", "--json")
                    .out());

    assertThat(sizing.path("nodes").asInt()).isEqualTo(21);
    assertThat(sizing.path("partitions").asInt()).as("158 TB in parts of 6 TB").isEqualTo(27);
  }

  @Test
  void eachFurtherBatchOfARequestCostsCpuOnEveryReplicaAndReader() throws IOException {
    double perBatch = 3 * CpuTerm.APPEND.cpuSeconds() + 2 * CpuTerm.READ.cpuSeconds();

    assertThat(cores(9) - cores(1)).isCloseTo(1e9 / 16_384 * 8 * perBatch, withinPercentage(0.01));
    assertThat(cores(200)).as("a request has 16.4 messages").isEqualTo(cores(17));
  }

  @Test
  void manyProducersSendAboutOneMessagePerRequest() throws IOException {
    JsonNode many = untiered("--producers 5000 --cores 1000 --heap-gb 100");
    JsonNode few = untiered("--producers 2 --cores 1000 --heap-gb 100");

    // Each sends 200 messages a second to 78 leaders, and lingers for 5 ms.
    assertThat(many.path("nodes").asInt()).isEqualTo(78);
    assertThat(many.path("messages_per_request").asDouble())
        .isCloseTo(1 + 1.0 / 78, withinPercentage(0.01));
    assertThat(few.path("messages_per_request").asDouble())
        .isCloseTo(1 + 2_500.0 / 78, withinPercentage(0.01));
    assertThat(many.at("/resources/cpu/total").asDouble())
        .isGreaterThan(few.at("/resources/cpu/total").asDouble());
    assertThat(untiered("--producers 2 --linger-ms 0").path("messages_per_request").asDouble())
        .isOne();
  }

  @Test
  void eachConsumerNeedsAPartitionAndFetchesOnItsOwn() throws IOException {
    JsonNode many = untiered("--producers 5000 --consumers 5000");
    JsonNode few = untiered("--producers 5000 --consumers 2");

    assertThat(many.path("partitions").asInt()).isGreaterThanOrEqualTo(2_500);
    assertThat(many.at("/resources/cpu/total").asDouble())
        .isGreaterThan(few.at("/resources/cpu/total").asDouble());
  }

  @Test
  void aCheckoutStoresOrdersAndInvoicesAndCommitsAtItsInterval() throws IOException {
    JsonNode sizing =
        checkout("--orders-per-minute 600000 --workers 50 --commit-interval 200 --write-caching");

    assertThat(sizing.at("/resources/disk_writes/total").asDouble()).isEqualTo(2 * 1e4 * 250 * 3);
    assertThat(sizing.path("partitions").asInt()).isEqualTo(100);
    assertThat(sizing.path("transactions_per_second").asDouble()).isEqualTo(250);
    assertThat(checkout("--orders-per-minute 60").path("transactions_per_second").asDouble())
        .as("no transaction is empty")
        .isOne();
  }

  /// The measurements are those that the manual quotes.
  @ParameterizedTest
  @CsvSource({"51000, 24, 0, 1.19", "2000000, 2, 100, 0.8"})
  void theCheckoutModelAgreesWithItsMeasurements(int orders, int workers, int ms, double cores)
      throws IOException {
    JsonNode sizing =
        checkout(
            "--orders-per-minute %d --workers %d --commit-interval %d --min-partitions 48 --cores 4"
                .formatted(orders, workers, ms));

    assertThat(sizing.path("nodes").asInt()).isEqualTo(3);
    assertThat(sizing.at("/resources/cpu/total").asDouble()).isCloseTo(cores, withinPercentage(10));
  }

  @Test
  void aCommitForEachOrderNeedsMoreNodesThanBatches() throws IOException {
    JsonNode each = checkout("--orders-per-minute 6000000 --commit-interval 0");

    assertThat(each.path("limit").asText()).isEqualTo("cpu");
    assertThat(each.path("nodes").asInt())
        .isGreaterThan(2 * checkout("--orders-per-minute 6000000").path("nodes").asInt());
  }

  @Test
  void aCheckoutStatesTheTimeThatAWorkerHasForACommit() {
    String command = "size --orders-per-minute 600000 --workers 2 --commit-interval 0";

    assertThat(CommandRun.of(command.split(" ")).out()).contains("must commit within 0.2 ms");
  }

  private static JsonNode checkout(String options) throws IOException {
    String command =
        "size --json --message-bytes 250 --readers 1 --producers 1 --retention-days 1 ";
    return new ObjectMapper().readTree(CommandRun.of((command + options).split(" ")).out());
  }

  @Test
  void theJournalWritesEachByteAgainUnlessATopicCachesItsWrites() throws IOException {
    assertThat(diskWrites("--write-caching")).isEqualTo(3e9);
    assertThat(diskWrites("")).isBetween(6e9, 7e9);
    assertThat(diskWrites("--batch-bytes 1000000")).as("bypasses the journal").isEqualTo(3e9);
    assertThat(untiered("--retention-days 0.01 --cores 64").path("limit").asText())
        .isEqualTo("disk_writes");
  }

  @Test
  void aSlowerDiskMakesFewerSyncs() throws IOException {
    String operations = "journal_operations_per_second_per_disk";

    assertThat(untiered("--disk-sync-ms 10").path(operations).asDouble()).isEqualTo(200);
    assertThat(untiered("--disk-sync-ms 2").path(operations).asDouble()).isEqualTo(1_000);
    assertThat(untiered("--write-caching").path(operations).asDouble()).isZero();
  }

  @Test
  void aSmallMessageThatIsSyncedAloneTakesAWholeBlock() throws IOException {
    String command = "size --json --messages-per-second 10 --message-bytes 100 --batch-bytes 1";
    JsonNode sizing = new ObjectMapper().readTree(CommandRun.of(command.split(" ")).out());

    assertThat(sizing.path("journal_bytes_per_second").asDouble()).isEqualTo(10 * 3 * 4096);
  }

  private static double diskWrites(String options) throws IOException {
    return untiered(options).at("/resources/disk_writes/total").asDouble();
  }

  @Test
  void producerStateCanLimitACluster() throws IOException {
    JsonNode sizing = untiered("--producers 100000 --min-partitions 10000");

    assertThat(sizing.path("limit").asText()).isEqualTo("producer_state");
    assertThat(sizing.at("/resources/producer_state/total").asDouble())
        .isEqualTo(1e5 * sizing.path("partitions").asInt() * 3 * ProducerBudget.ENTRY_BYTES);
    assertThat(untiered("").path("resources").has("producer_state")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 0", "3, 2.6667e9, 4e9", "4, 3.25e9, 4.25e9"})
  void consumersWithoutARackReadAcrossZones(int zones, double with, double without)
      throws IOException {
    JsonNode sizing = untiered("--zones " + zones);

    assertThat(sizing.get("cross_zone_bytes_per_second").asDouble())
        .isCloseTo(with, withinPercentage(0.01));
    assertThat(sizing.get("cross_zone_bytes_per_second_without_client_rack").asDouble())
        .isCloseTo(without, withinPercentage(0.01));
  }

  @Test
  void twoZonesDoNotSurviveTheLossOfOne() {
    assertThat(size("--zones 2").out()).contains("a lost zone can stop writes");
  }

  @Test
  void aTotalNeedsThePriceOfEachUsedItem() throws IOException {
    assertThat(untiered("--node-price 100").path("monthly_cost")).hasToString("{\"nodes\":7800.0}");
    assertThat(size("--node-price 100 --disk-price 10 --transfer-price 0").out())
        .contains("total: 31,200")
        .containsOnlyOnce("total: ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--zones 0",
        "--cores NaN",
        "--readers -1",
        "--disk-tb Infinity",
        "--producers 0",
        "--consumers 1",
        "--consumers 5 --readers 0"
      })
  void anImpossibleValueIsNamed(String option) {
    CommandRun run = size(option);

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(option.split(" "));
  }

  @Test
  void anOptionThatWouldBeIgnoredIsRejected() {
    assertThat(size("--linger-ms 10").err()).contains("--linger-ms needs --producers");
    assertThat(size("--producers 9 --partitions-per-request 2").err()).contains("is derived from");
    assertThat(size("--workers 9").err()).contains("--workers needs --orders-per-minute");
    assertThat(size("--orders-per-minute 9").err()).contains("needs either");
    assertThat(CommandRun.of("size").err()).contains("needs either");
  }

  @Test
  void theManualShowsTheCurrentOutputAndFit() throws IOException {
    String out = size("--producers 5000 --consumers 5000 --tls").out();

    assertManualHas(
        "text", out.substring(0, out.indexOf('\n', out.indexOf("With tiering"))) + "\n  …\n");
    assertManualHas("properties", CpuTerm.shippedFit());
  }

  private static void assertManualHas(String language, String text) throws IOException {
    Path manual = Path.of("../../docs/operate/sizing.md");
    String block = "```" + language + "\n" + text + "```";
    if (Boolean.getBoolean("reference.update")) {
      Files.writeString(
          manual, Files.readString(manual).replaceFirst("(?s)```" + language + ".*?```", block));
    }

    assertThat(Files.readString(manual)).as("-Dreference.update=true updates it").contains(block);
  }

  private static double cores(int partitionsPerRequest) throws IOException {
    return untiered("--partitions-per-request " + partitionsPerRequest)
        .at("/resources/cpu/total")
        .asDouble();
  }

  private static JsonNode untiered(String options) throws IOException {
    return new ObjectMapper().readTree(size("--json " + options).out());
  }

  private static CommandRun size(String options) {
    return CommandRun.of(("size --messages-per-second 1000000 " + options).split(" "));
  }
}
