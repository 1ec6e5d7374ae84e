package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.releases.Names;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every command that connects to a server ends by its `--timeout`. The Kafka clients' own
/// time-outs are set to an hour, so a command that relies on them fails this test by hanging.
@OnlyMillrace
class CommandTimeoutTest {

  private static final String OPTIONS =
      " --timeout 3 -X request.timeout.ms=3600000 -X default.api.timeout.ms=3600000"
          + " -X max.block.ms=3600000 -b ";

  private static final List<String> COMMANDS =
      List.of(
          """
          produce d; consume d --from-beginning -e; consume d -n 1; consume d -g g -e
          consume d -g h --group-protocol consumer -e
          health; top --once --interval 1; cluster status
          topic list; topic describe d; topic create a b c; topic alter spare -p 9
          topic delete spare; topic hot d; topic send-back d; topic trim spare -o 0
          group list; group describe g; group lag; group delete g
          group reset-offsets g --to-earliest -t d; group delete-offsets g --topic d; group retry g
          config describe topic d; config set topic d segment.ms=600000
          config unset topic d segment.ms
          acl list; acl allow u read topic d; acl deny u read topic d; acl check u read topic d
          acl remove u --execute
          client list; quota list; quota set user u producer_byte_rate=1MB; quota delete user u
          user list; user add u; user password u; user remove u --execute
          cert list; cert revoke 0A1B --issuer CN=ca --execute
          partition status; partition reassign d --replicas 1,2,3; partition elect
          partition move d:0 --from 1 --to 2; partition balance --sample 0; partition cancel
          broker list; broker cordon 3; broker uncordon 3; broker drain 3; broker remove 3
          quorum describe; quorum add 9 --endpoint 127.0.0.1:9; quorum remove 9
          link create l --execute; link status; link failover l --execute; link report l
          link pause l --execute; link resume l --execute; link promote l --execute
          link reverse l --execute; link drop-lease l --execute; link delete l --execute
          consume d --share-group s -n 1
          txn list; txn describe t; txn abort --hanging; tier status
          trash list; trash restore d --execute; trash purge d --execute; scrub status; scrub start
          feature list; feature upgrade --release-version 4.4; probe --duration 1
          feature downgrade --feature share.version=0
          load --producers 1 --partitions 1 --rate 10 --duration 1s
          """
              .strip()
              .split("; |\n", -1));

  /// Commands that also use a worker, a database, a store or files.
  private static final List<String> WORKER_COMMANDS =
      List.of(
          """
          connect list URL; connect status c URL; connect create c --set connector.class=C URL
          connect pause c URL; connect resume c URL; connect restart c URL
          connect offsets c URL; connect delete c URL; connect start -b SERVER --dir DIR
          cdc add postgresql://u:p@SERVER/d --tables t -b SERVER URL
          cdc add mariadb://u:p@SERVER/d --tables t -b SERVER URL
          cdc status -b SERVER URL; cdc remove c --keep-slot URL
          cdc verify -b SERVER URL; cdc snapshot t -b SERVER URL
          tier restore --store file:DIR -b SERVER; backup restore --store file:DIR -b SERVER
          backup create -b SERVER; apply -f DIR/topic.yaml -b SERVER; export -b SERVER
          """
              .strip()
              .split("; |\n", -1));

  /// Their `--timeout` limits the wait for local processes.
  private static final List<String> LOCAL_COMMANDS =
      List.of("cluster start", "cluster restart", "cluster stop");

  private static final List<String> MESH_COMMANDS = List.of("link mesh a b", "link regions a b");

  private static final Commands PROCESS =
      new Commands(Map.of("XDG_CONFIG_HOME", Suite.scratchDirectory("profiles").toString()));

  @AfterAll
  static void stop() {
    PROCESS.close();
  }

  @Test
  void everyCommandWithATimeoutIsListed() {
    List<String> listed =
        Stream.of(COMMANDS, WORKER_COMMANDS, LOCAL_COMMANDS, MESH_COMMANDS)
            .flatMap(List::stream)
            .toList();

    assertThat(Names.options(Names.commands()))
        .filteredOn(option -> option.endsWith(" --timeout"))
        .map(option -> option.replace("--timeout", ""))
        .isNotEmpty()
        .allMatch(command -> listed.stream().anyMatch(line -> (line + " ").startsWith(command)));
  }

  /// The worker sends a part of each response. The cluster and the databases send nothing.
  @Test
  void aWorkerThatStallsInItsResponse(@TempDir Path directory) throws IOException {
    Files.writeString(
        directory.resolve("topic.yaml"),
        "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic, metadata: {name: t}, spec: {}}");
    var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 1_000);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 100);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
        });
    server.start();
    try (var silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
      Map<String, Program.Ended> results =
          run(
              WORKER_COMMANDS,
              command ->
                  command
                          .replace(
                              "URL", "--dir DIR --url 127.0.0.1:" + server.getAddress().getPort())
                          .replace("SERVER", "127.0.0.1:" + silent.getLocalPort())
                          .replace("DIR", directory.toString())
                      + " --timeout 3");

      assertAllFail(results);
      assertThat(results)
          .allSatisfy((command, ended) ->
              assertThat(ended.err()).as(command).containsIgnoringCase("timed out"));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aPortThatNeverAnswers() throws IOException {
    try (var silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
      assertAllFail(runAll("127.0.0.1:" + silent.getLocalPort()));
      for (String name : List.of("a", "b")) {
        PROCESS
            .run(List.of("profile", "set", name, "-b", "127.0.0.1:" + silent.getLocalPort()), "")
            .expectSuccess();
      }
      assertAllFail(run(MESH_COMMANDS, line -> line + " --timeout 3"));
    }
  }

  @Test
  void aDeadQuorumAndThenAFrozenBroker() {
    LocalCluster cluster = new LocalCluster(Suite.scratchDirectory("timeouts"));
    try {
      cluster.start();
      cluster.millrace("topic", "create", "d", "spare", "-p", "3", "-r", "3");
      cluster.millrace("topic", "create", "moved", "-p", "1", "-r", "1");
      cluster.millrace("partition", "reassign", "moved", "--replicas", "1", "--execute");
      cluster.kill(3);
      Program.Ended stalled =
          cluster.run(
              "partition", "reassign", "moved", "--replicas", "3", "--execute", "--timeout", "3");
      assertThat(stalled.exitCode()).as(stalled.err()).isEqualTo(3);
      cluster.kill(2);

      Map<String, Program.Ended> results = runAll(cluster.bootstrap());
      for (String command :
          List.of("produce d", "consume d -g g -e", "topic create a b c", "health")) {
        assertThat(Clients.at(results, command).exitCode()).as(command).isIn(1, 3);
      }

      Commands.run(
              List.of("cluster", "pause", "--dir", cluster.directory().toString(), "--node", "1"))
          .expectSuccess();
      assertAllFail(runAll(cluster.bootstrap()));
      cluster.kill(1);
    } finally {
      cluster.stop();
    }
  }

  private static void assertAllFail(Map<String, Program.Ended> results) {
    assertThat(results.entrySet())
        .filteredOn(result ->
            !List.of(1, 3).contains(result.getValue().exitCode())
                || result.getValue().err().isBlank())
        .isEmpty();
  }

  private static Map<String, Program.Ended> runAll(String bootstrap) {
    return run(COMMANDS, line -> line + OPTIONS + bootstrap);
  }

  private static Map<String, Program.Ended> run(
      List<String> commands, UnaryOperator<String> complete) {
    List<Program.Ended> ended =
        PROCESS.runConcurrently(
            commands.stream().map(command -> List.of(complete.apply(command).split(" "))).toList(),
            "a-record-or-password\n");
    Map<String, Program.Ended> results = new LinkedHashMap<>();
    for (int i = 0; i < ended.size(); i++) {
      assertThat(ended.get(i).err()).as(commands.get(i)).doesNotContain("unexpected failure");
      results.put(commands.get(i), ended.get(i));
    }
    return results;
  }
}
