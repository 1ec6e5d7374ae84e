package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which handler answers which call, and who plans which kind of change. Filled once, before the
/// first call.
public final class Routes {

  private final Map<String, CallHandler> reads = new HashMap<>();
  private final Map<String, CallHandler> changes = new HashMap<>();
  private final Map<String, Planner> planners = new HashMap<>();

  /// @param path below `/api/`, without a slash in front: `topic/settings`
  public Routes get(String path, CallHandler handler) {
    return add(reads, path, handler);
  }

  public Routes post(String path, CallHandler handler) {
    return add(changes, path, handler);
  }

  /// @param kind as the pages name it: `create-topic`
  public Routes plan(String kind, Planner planner) {
    return add(planners, kind, planner);
  }

  private <T> Routes add(Map<String, T> table, String name, T entry) {
    if (table.putIfAbsent(name, entry) != null) {
      throw new IllegalArgumentException(name + " is there already");
    }
    return this;
  }

  /// Who answers; null where there is no such call.
  ///
  /// @param read for GET, otherwise POST
  public @Nullable CallHandler handler(boolean read, String path) {
    return (read ? reads : changes).get(path);
  }

  /// @throws CallFailure where there is no such kind
  public Planner planner(String kind) throws CallFailure {
    Planner planner = planners.get(kind);
    if (planner == null) {
      throw CallFailure.badRequest("There is no such kind of change");
    }
    return planner;
  }
}
