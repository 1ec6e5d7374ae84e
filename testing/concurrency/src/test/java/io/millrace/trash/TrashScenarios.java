package io.millrace.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Uuid;

/// Expiry, eviction and restores compete for an item.
public final class TrashScenarios {
  private TrashScenarios() {}

  @Explores(TrashItem.class)
  public static void oneThreadRemovesAnItem() {
    var directory = new LogDirectory(Path.of("/"), new Uuid(1, 2));
    var item = new TrashItem(null, directory, Path.of("/item"), null, () -> {});
    List<Boolean> removed = new CopyOnWriteArrayList<>();
    Runnable remove =
        () -> {
          try {
            removed.add(item.markRemoved());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    new Threads().run(remove, remove);
    assertThat(removed).containsExactlyInAnyOrder(true, false);
  }
}
