package io.millrace.acceptance.tier;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Apache Kafka and Millrace take turns on one directory, with the same plugin and the same
/// properties.
@OnlyMillrace
class PluginTest {
  @Test
  void eachReadsWhatTheOtherHasTiered(@TempDir Path remote) {
    try (NodeProcess node = NodeProcess.single(1)) {
      TieredTopic.QUICK.stream()
          .map(line -> line.split("="))
          .forEach(pair -> node.with(pair[0], pair[1]));
      node.with("remote.log.storage.system.enable", "true")
          .with(
              "remote.log.storage.manager.class.name",
              "org.apache.kafka.server.log.remote.storage.LocalTieredStorage")
          .with(
              "remote.log.storage.manager.class.path",
              Suite.target().resolve("clients/tier-plugin/*").toString())
          .with("rsm.config.dir", remote.toString())
          .with("remote.log.metadata.manager.listener.name", "PLAINTEXT")
          .with("rlmm.config.remote.log.metadata.topic.replication.factor", "1")
          .with("rlmm.config.remote.log.metadata.topic.min.isr", "1")
          .formattedByKafka()
          .serve(Software.KAFKA);
      TieredTopic topic = new TieredTopic(node.clients(), 1);

      for (Software next : List.of(Software.MILLRACE, Software.KAFKA)) {
        topic.transact();
        topic.write();
        topic.awaitOffloaded();
        node.stop();
        node.serve(next);
        topic.assertReadable();
      }
    }
  }
}
