package io.millrace.trash.feature;

import io.millrace.runtime.EventLoop;
import io.millrace.trash.feature.SavedOffsets.Offset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets the start offsets of share groups in a restored topic. That needs an existing topic and a
/// group without members. Offsets that cannot be set become a trash entry of their group.
record ShareStartRestore(EventLoop loop, TrashCalls calls, OffsetTrash trash) {
  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.server.feature.trash.ShareStartRestore");

  /// The coordinators may not have seen the new topic yet.
  private static final int RETRIES = 4;

  private static final long BACKOFF_NANOS = 500_000_000;

  /// Never fails. Of several offsets for one partition, the last counts.
  CompletableFuture<Void> restore(List<Offset> offsets) {
    Map<String, Map<Integer, Offset>> byGroup = new TreeMap<>();
    for (Offset offset : offsets) {
      if (offset.share()) {
        byGroup
            .computeIfAbsent(offset.group(), _ -> new TreeMap<>())
            .put(offset.partition().partition(), offset);
      }
    }
    return TrashCalls.all(
        byGroup.values().stream().map(it -> write(List.copyOf(it.values()), RETRIES)));
  }

  private CompletableFuture<Void> write(List<Offset> offsets, int retries) {
    return calls
        .write(offsets, true)
        .exceptionallyCompose(failure -> {
          if (retries > 0) {
            CompletableFuture<Void> backoff = new CompletableFuture<>();
            loop.schedule(BACKOFF_NANOS, () -> backoff.complete(null));
            return backoff.thenCompose(_ -> write(offsets, retries - 1));
          }
          Offset first = offsets.getFirst();
          LOG.warn(
              "A share group's offsets for {} stay in the trash: {}",
              first.partition().topic(),
              failure.getMessage());
          return trash.save(
              SavedOffsets.Cause.OFFSET_DELETION,
              SavedOffsets.Origin.OPERATOR,
              first.group(),
              offsets);
        });
  }
}
