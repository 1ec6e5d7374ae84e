package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// A folder store, and the clusters that use it.
final class SharedStore implements AutoCloseable {

  private final Path directory = Suite.scratchDirectory("tier-recovery");
  private final List<Member> members = new ArrayList<>();
  final Path folder = directory.resolve("store");
  final String url = "file:" + folder;

  record Member(LocalCluster cluster, Clients clients) {

    void deleteTopic(String name) {
      get(clients.admin().deleteTopics(List.of(name)).all());
    }
  }

  Member start(String... settings) {
    return start(LocalCluster::ofOne, settings);
  }

  Member start(BiFunction<Path, String[], LocalCluster> size, String... settings) {
    LocalCluster cluster =
        size.apply(
            directory.resolve("cluster-" + members.size()),
            Stream.of(
                    TieredTopic.QUICK,
                    List.of(
                        "tier.store=" + url, "remote.log.manager.task.retry.backoff.max.ms=500"),
                    List.of(settings))
                .flatMap(List::stream)
                .toArray(String[]::new));
    cluster.start();
    members.add(new Member(cluster, new Clients(cluster.bootstrap())));
    return members.getLast();
  }

  /// A topic with transactions, whose remote segments are all in its manifest.
  TieredTopic offloadedTopic(Member member) {
    TieredTopic topic = new TieredTopic(member.clients, 1);
    topic.transact();
    topic.write();
    awaitListed(topic);
    return topic;
  }

  void awaitListed(TieredTopic topic) {
    topic.awaitOffloaded();
    Await.until("the manifest", () -> objects("manifests/.*/0/.*"), found -> found.size() == 1);
  }

  List<Path> objects(String pattern) {
    return find(folder, pattern).stream().filter(Files::isRegularFile).toList();
  }

  /// Tolerates files that a broker deletes meanwhile.
  static List<Path> find(Path root, String pattern) {
    return Suite.walk(root)
        .filter(path -> root.relativize(path).toString().matches(pattern))
        .sorted()
        .toList();
  }

  void assertIntact() {
    Commands.run(List.of("tier", "verify", "--store", url)).expectSuccess();
  }

  @Override
  public void close() {
    for (Member member : members) {
      member.clients.close();
      member.cluster.stop();
    }
  }
}
