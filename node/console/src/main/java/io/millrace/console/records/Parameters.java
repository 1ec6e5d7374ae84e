package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Order;
import io.millrace.admin.records.search.Places;
import io.millrace.console.call.Call;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Parameters that several calls take.
final class Parameters {

  private Parameters() {}

  /// `from` and `to`, in ms, `order`, and `at`, the record that a search begins with.
  static Places.Bounds bounds(Call call, TopicReader reader)
      throws CallFailure, IOException, InterruptedException {
    return bounds(
        time(call, "from"),
        time(call, "to"),
        Order.parse(call.parameter("order")),
        call.parameter("at"),
        reader);
  }

  static Places.Bounds bounds(
      @Nullable Long from, @Nullable Long to, Order order, @Nullable String at, TopicReader reader)
      throws CallFailure, IOException, InterruptedException {
    if (at == null || at.isEmpty()) {
      return new Places.Bounds(from, to, null, 0, order);
    }
    Place place = Place.parse(at);
    long time = RecordLookup.of(reader, place, Reach.SEARCH).record().timestamp();
    return order == Order.NEWEST_FIRST
        ? new Places.Bounds(from, time + 1, place.partition(), place.offset(), order)
        : new Places.Bounds(time, to, place.partition(), place.offset(), order);
  }

  private static @Nullable Long time(Call call, String name) throws CallFailure {
    String value = call.parameter(name);
    return value == null || value.isEmpty() ? null : number(call, name, 0, Long.MAX_VALUE);
  }

  static long number(Call call, String name, long unset, long most) throws CallFailure {
    String value = call.parameter(name);
    if (value == null || value.isEmpty()) {
      return unset;
    }
    if (!value.matches("\\d{1,18}")) {
      throw CallFailure.badRequest(name + " must be a number");
    }
    return Math.clamp(Long.parseLong(value), 1, most);
  }
}
