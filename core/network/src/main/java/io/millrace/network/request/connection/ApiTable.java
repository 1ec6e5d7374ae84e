package io.millrace.network.request.connection;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Interceptor;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Which handler answers which API on a listener. What is not in the table is not advertised, and a
/// request for it closes the connection. Immutable; shared by all loops.
public final class ApiTable {

  /// One row.
  ///
  /// @param message set for an API that goes through Kafka's message classes
  /// @param wire set for an API that is decoded by hand
  /// @param pending the API's interceptors that may still be put around `message`
  record Row(
      ApiKeys api,
      short minVersion,
      short maxVersion,
      @Nullable ApiHandler<ApiMessage> message,
      @Nullable WireHandler wire,
      List<Interceptor> pending) {

    Row(ApiKeys api, @Nullable ApiHandler<ApiMessage> message, @Nullable WireHandler wire) {
      this(
          api,
          api.oldestVersion(),
          ApiDescriptor.of(api).maxVersion(),
          message,
          wire,
          ApiDescriptor.of(api).interceptors());
    }

    Row around(UnaryOperator<ApiHandler<ApiMessage>> outer, List<Interceptor> stillPending) {
      return message == null
          ? this
          : new Row(api, minVersion, maxVersion, outer.apply(message), null, stillPending);
    }

    Row intercept(Interceptor interceptor, UnaryOperator<ApiHandler<ApiMessage>> outer) {
      if (!ApiDescriptor.of(api).interceptors().contains(interceptor)) {
        return this;
      }
      int index = pending.indexOf(interceptor);
      if (index < 0) {
        throw new IllegalStateException(interceptor + " is out of order for " + api);
      }
      return around(outer, pending.subList(0, index));
    }

    boolean supports(short version) {
      return version >= minVersion && version <= maxVersion;
    }
  }

  private final @Nullable Row[] rows;

  private ApiTable(Map<ApiKeys, Row> byApi) {
    int maxId = 0;
    for (ApiKeys api : byApi.keySet()) {
      maxId = Math.max(maxId, api.id);
    }
    rows = new Row[maxId + 1];
    byApi.forEach((api, row) -> rows[api.id] = row);
  }

  @Nullable Row row(short apiId) {
    return apiId >= 0 && apiId < rows.length ? rows[apiId] : null;
  }

  /// Whether requests of an API are copied to the heap and decoded to objects.
  boolean decodes(short apiId) {
    return row(apiId) instanceof Row row && row.wire() == null;
  }

  /// Who answers an API; null where it is not served, or decoded by hand.
  public @Nullable ApiHandler<ApiMessage> handler(ApiKeys api) {
    Row row = row(api.id);
    return row == null ? null : row.message();
  }

  /// The same table, with `outer` around the handlers of the APIs whose [ApiDescriptor] lists the
  /// interceptor.
  ///
  /// @throws IllegalStateException unless the interceptors of an API are added from last to first
  public ApiTable intercept(Interceptor interceptor, UnaryOperator<ApiHandler<ApiMessage>> outer) {
    return map(row -> row.intercept(interceptor, outer));
  }

  /// The same table, with `outer` around all handlers and their interceptors. The APIs that are
  /// decoded by hand are left out.
  public ApiTable aroundAll(UnaryOperator<ApiHandler<ApiMessage>> outer) {
    return map(row -> row.around(outer, List.of()));
  }

  private ApiTable map(UnaryOperator<Row> change) {
    Map<ApiKeys, Row> changed = new EnumMap<>(ApiKeys.class);
    for (Row row : rows) {
      if (row != null) {
        changed.put(row.api(), change.apply(row));
      }
    }
    return new ApiTable(changed);
  }

  /// The APIs served, by id.
  public List<ApiKeys> apis() {
    List<ApiKeys> apis = new ArrayList<>();
    for (Row row : rows) {
      if (row != null) {
        apis.add(row.api());
      }
    }
    return apis;
  }

  public static Builder builder() {
    return new Builder();
  }

  /// Collects the rows.
  public static final class Builder {

    private final EnumMap<ApiKeys, Row> byApi = new EnumMap<>(ApiKeys.class);
    private UnaryOperator<ApiTable> intercepted = table -> table;

    private Builder() {}

    /// Serves `api` up to the version in its [ApiDescriptor].
    @SuppressWarnings("unchecked")
    public <Q extends ApiMessage> Builder serve(ApiKeys api, ApiHandler<Q> handler) {
      return put(new Row(api, (ApiHandler<ApiMessage>) handler, null));
    }

    /// The same for an API that is decoded by hand.
    public Builder serveWire(ApiKeys api, WireHandler handler) {
      return put(new Row(api, null, handler));
    }

    /// Calls [ApiTable#intercept] once all handlers are known.
    public Builder intercept(Interceptor interceptor, UnaryOperator<ApiHandler<ApiMessage>> outer) {
      UnaryOperator<ApiTable> earlier = intercepted;
      intercepted = table -> earlier.apply(table).intercept(interceptor, outer);
      return this;
    }

    private Builder put(Row row) {
      if (byApi.put(row.api(), row) != null) {
        throw new IllegalArgumentException("two handlers for " + row.api());
      }
      return this;
    }

    public ApiTable build() {
      return intercepted.apply(new ApiTable(byApi));
    }
  }
}
