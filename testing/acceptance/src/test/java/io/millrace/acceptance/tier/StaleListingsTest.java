package io.millrace.acceptance.tier;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Test;

/// The collector on an S3 server whose listings lack new objects, and show deleted ones.
@OnlyMillrace
class StaleListingsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String FIRST_SEGMENT = "/0/0{20}-";

  private final Path directory = Suite.scratchDirectory("stale-listings");
  private final Path file = directory.resolve("store.properties");

  @Test
  void onlyGarbageIsDeletedAndTheBucketEndsEmpty() throws IOException {
    try (var s3 = new S3Server()) {
      s3.gate.delayListings(Duration.ofSeconds(3));
      LocalCluster lost = LocalCluster.ofOne(directory.resolve("lost"), settings(s3, 3_600));
      TieredTopic topic;
      long end;
      lost.start();
      try (Clients clients = new Clients(lost.bootstrap())) {
        topic = new TieredTopic(clients, 1);
        topic.write();
        topic.transact();
        topic.write();
        topic.awaitOffloaded();
        topic.trim(150);
        collectLateUpload(s3, s3.objects("\\.000\\.log").getLast());
        topic.assertReadable();
        assertThat(s3.objects(FIRST_SEGMENT)).as("the trash's segment").isNotEmpty();
        end = topic.offset(OffsetSpec.latestTiered()) + 1;
        Await.until("the manifest", this::verify, out -> out.contains("offsets 150.." + (end - 1)));
        lost.kill(1);
      } finally {
        lost.stop();
      }

      LocalCluster next = LocalCluster.ofOne(directory.resolve("next"), settings(s3, 5));
      next.start();
      try (Clients clients = new Clients(next.bootstrap())) {
        // A takeover reads its own writes from listings.
        s3.gate.delayListings(Duration.ZERO);
        next.millrace("tier", "restore", "-c", file.toString(), "--execute");
        s3.gate.delayListings(Duration.ofSeconds(3));
        topic.moveTo(clients, end);
        topic.write();
        awaitGone(s3, FIRST_SEGMENT);
        topic.awaitOffloaded();
        topic.assertReadable();

        Path late = s3.objects("\\.000\\.log").getLast();
        get(clients.admin().deleteTopics(List.of(topic.name)).all());
        awaitGone(s3, topic.name + "/");
        collectLateUpload(s3, late);
      } finally {
        next.stop();
      }
    }
  }

  /// Stores an object of an unknown segment beside this one.
  private static void collectLateUpload(S3Server s3, Path sibling) throws IOException {
    String name = "00000000000000000200-8lOqkjHfR5S_razkKzO8tg.000.log";
    Files.write(Files.createDirectories(sibling.getParent()).resolve(name), new byte[100]);
    awaitGone(s3, name);
  }

  private static void awaitGone(S3Server s3, String regex) {
    Await.until("the deletion of " + regex, PATIENCE, () -> s3.objects(regex), List::isEmpty);
  }

  private String verify() {
    return Commands.run(List.of("tier", "verify", "-c", file.toString())).out();
  }

  /// With a grace period of five seconds.
  private String[] settings(S3Server s3, int trashSeconds) throws IOException {
    List<String> lines =
        Stream.of(
                s3.settings("stale"),
                TieredTopic.QUICK.stream().filter(it -> !it.startsWith("trash.")).toList(),
                List.of(
                    "trash.retention.ms=" + trashSeconds * 1_000,
                    "remote.log.manager.task.retry.backoff.ms=100",
                    "remote.log.manager.task.retry.backoff.max.ms=250"))
            .flatMap(List::stream)
            .toList();
    Files.write(file, lines);
    return lines.toArray(String[]::new);
  }
}
