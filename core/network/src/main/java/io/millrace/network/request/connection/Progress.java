package io.millrace.network.request.connection;

/// The result of one call of [WireHandler#handle] or [Answer#tryComplete]. Neither blocks or
/// schedules itself: the connection makes the next call.
public sealed interface Progress {
  Progress DONE = new Done();
  Progress YIELD = new Yield();

  /// For an [Answer], which [RequestChannel#wake] continues.
  Progress WAIT = new Wait(Pause.UNANSWERED_REQUESTS);

  /// No further call follows.
  record Done() implements Progress {}

  /// A slice of long work is done. The next call comes in a later turn of the loop.
  record Yield() implements Progress {}

  /// The next call follows an event. For a handler, that is [RequestChannel#resume] with the same
  /// reason.
  record Wait(Pause reason) implements Progress {}
}
