package io.millrace.tiering.store.transfer;

import io.millrace.tiering.store.Completion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Work for a store that has not begun yet.
@FunctionalInterface
public interface Call<T> {

  void start(Completion<T> then);

  /// A call that completes immediately.
  static <T> Call<T> of(T result) {
    return then -> then.onDone(result);
  }

  /// Runs queued calls as a [CallGroup], and collects their results in order.
  static <T> Call<List<T>> all(List<Call<T>> calls) {
    return then -> {
      AtomicReferenceArray<T> results = new AtomicReferenceArray<>(calls.size());
      CallGroup.run(
          IntStream.range(0, calls.size())
              .mapToObj(i ->
                  calls
                      .get(i)
                      .map(result -> {
                        results.set(i, result);
                        return result;
                      }))
              .toList(),
          then.after(
              _ -> then.onDone(IntStream.range(0, calls.size()).mapToObj(results::get).toList())));
    };
  }

  default <R> Call<R> map(Function<T, R> mapper) {
    return flatMap(result -> of(mapper.apply(result)));
  }

  default <R> Call<R> flatMap(Function<T, Call<R>> next) {
    return then -> start(then.after(result -> next.apply(result).start(then)));
  }

  /// Starts the call.
  default CompletableFuture<T> toFuture() {
    CompletableFuture<T> result = new CompletableFuture<>();
    start(Completion.of(result::complete, result::completeExceptionally));
    return result;
  }

  /// Continues with `fallback` after a failure of this type.
  default Call<T> recover(Class<? extends IOException> type, Call<T> fallback) {
    return then ->
        start(
            Completion.of(
                then::onDone,
                failure -> {
                  if (type.isInstance(failure)) {
                    fallback.start(then);
                  } else {
                    then.onFailed(failure);
                  }
                }));
  }

  /// Repeats the call after a failure of this type.
  default Call<T> retry(Class<? extends IOException> type, int attempts) {
    return attempts <= 1 ? this : recover(type, retry(type, attempts - 1));
  }
}
