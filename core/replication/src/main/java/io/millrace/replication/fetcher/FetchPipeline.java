package io.millrace.replication.fetcher;

import io.millrace.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// The Fetch requests in flight on one connection: numbers them, and paces them as its
/// [FetchWindow] says. Responses come in the order of the requests. Belongs to the fetcher's loop.
public final class FetchPipeline {

  private final EventLoop loop;
  private final LongSupplier clock;
  private final Runnable onTimer;
  private final FetchWindow window = new FetchWindow();
  private final ArrayDeque<FetchWindow.Sent> inFlight = new ArrayDeque<>();
  private long nextRequestNumber;
  private boolean pacing;

  // Of the latest response.
  private FetchWindow.Sent sent = new FetchWindow.Sent(0, 0);
  private long receivedNanos;
  private int receivedBytes;

  /// @param maybeSend called when a paced request is due
  public FetchPipeline(EventLoop loop, LongSupplier clock, Runnable maybeSend) {
    this.loop = loop;
    this.clock = clock;
    this.onTimer =
        () -> {
          pacing = false;
          maybeSend.run();
        };
  }

  public void onRequest(long nowNanos) {
    nextRequestNumber++;
    inFlight.add(window.onRequest(nowNanos));
  }

  /// @return the number of its request
  public long onResponse(int bytes) {
    sent = inFlight.remove();
    receivedNanos = clock.getAsLong();
    receivedBytes = bytes;
    return nextRequestNumber - inFlight.size() - 1;
  }

  /// The latest response says how long the leader has held its request.
  public void onHeld(long heldNanos) {
    window.onResponse(sent, heldNanos, receivedBytes, receivedNanos);
  }

  void onDisconnect() {
    inFlight.clear();
    nextRequestNumber = 0;
  }

  /// When the request of the latest response left.
  public long sentNanos() {
    return sent.nanos();
  }

  /// When the latest response arrived.
  public long receivedNanos() {
    return receivedNanos;
  }

  public FetchWindow window() {
    return window;
  }

  public int inFlight() {
    return inFlight.size();
  }

  public long nextRequestNumber() {
    return nextRequestNumber;
  }

  public boolean isPacedRequestDue() {
    return window.delayNanos(inFlight.size(), clock.getAsLong()) == 0;
  }

  public void schedulePacedRequest() {
    long delayNanos = pacing ? -1 : window.delayNanos(inFlight.size(), clock.getAsLong());
    if (delayNanos >= 0) {
      pacing = true;
      loop.schedule(delayNanos, onTimer);
    }
  }
}
