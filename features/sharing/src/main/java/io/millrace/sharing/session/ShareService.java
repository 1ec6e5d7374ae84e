package io.millrace.sharing.session;

import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.sharing.ShareContext;
import io.millrace.sharing.ShareLimits;
import io.millrace.sharing.partition.ShareLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Routes share requests to the loop of their group. Thread-safe.
public final class ShareService {
  private final List<SessionTable> tables;
  private final ShareLimits limits;

  public ShareService(ShareContext context) {
    this.tables =
        ShareCoordinatorHost.loops(context.world()).stream()
            .map(loop -> new SessionTable(ShareLoop.of(context, loop)))
            .toList();
    this.limits = context.limits();
  }

  /// Called on the loop of the request's connection.
  public void handle(ShareRequest request) {
    SessionTable table = tables.get(Math.floorMod(request.group().hashCode(), tables.size()));
    table.post(() -> table.handle(request));
    if (request.opensSession()) {
      String connection = request.origin().context().connectionId();
      request
          .origin()
          .connection()
          .whenClosed(table, () -> table.post(() -> table.onDisconnect(connection)));
    }
  }

  /// Group settings or feature levels have changed.
  public void refreshSettings() {
    tables.forEach(table -> table.post(table::refreshSettings));
  }

  /// The stored state of the group may have changed.
  public void verify(String group) {
    tables.forEach(table -> table.post(() -> table.verify(group)));
  }

  /// The share-partitions that this broker has loaded.
  public CompletableFuture<List<SharePartitionStatus>> status() {
    CompletableFuture<List<SharePartitionStatus>> all =
        CompletableFuture.completedFuture(new ArrayList<>());
    for (SessionTable table : tables) {
      all =
          all.thenApplyAsync(
              rows -> {
                rows.addAll(table.status());
                return rows;
              },
              table::post);
    }
    return all;
  }

  public ShareLimits limits() {
    return limits;
  }

  public void close() {
    tables.forEach(table -> table.post(table::shutDown));
  }
}
