package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.World;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A step whose guard is not found keeps it during a hanging call, and blocks event loops.
class DirectoryOwnerTest implements LogOwner {
  private static final Path HOME = Path.of("/data");

  private int lookups;

  @Test
  void aTrashFolderLeadsToItsPartitionsGuard() throws IOException {
    World node = VirtualWorld.builder(1).build().node("broker");
    node.disk().createDirectories(HOME);
    String identity = "version=1\nnode.id=1\ndirectory.id=" + new Uuid(3, 4) + "\n";
    node.disk().replace(HOME.resolve("meta.properties"), identity.getBytes(StandardCharsets.UTF_8));
    var logs = LogDirectories.open(node, new LogDirectoriesConfig(List.of(HOME), 1), (_, _) -> {});
    LogDirectory directory = logs.directories().getFirst();
    for (String topic : List.of("x".repeat(249), "orders", "orders-1.eu")) {
      var partition = new TopicPartition(topic, 0);
      logs.create(
          new LogEnvironment(node, LogReports.NONE),
          partition,
          new Uuid(1, topic.length()),
          directory,
          LogConfig.DEFAULTS);
      logs.attach(partition, this);
      lookups = 0;

      new DirectoryOwner(logs, directory)
          .heldGuard(
              DirectoryLoad.markedName(partition, new UUID(1, 2), FolderRemoval.STRAY_SUFFIX));

      assertThat(lookups).as(topic).isOne();
    }
  }

  @Override
  public DiskMonitor.Guard heldGuard() {
    lookups++;
    return null;
  }

  @Override
  public void guarded(LogOwner.LogStep step) {}

  @Override
  public long highWatermark() {
    return 0;
  }
}
