package io.millrace.network.request.traffic;

import java.util.concurrent.atomic.LongAdder;

/// What the request path counts. Tests demand that faults stay at zero.
public final class RequestCounters {

  private final LongAdder malformed = new LongAdder();
  private final LongAdder handlerFaults = new LongAdder();
  private final LongAdder connectionsOpened = new LongAdder();
  private final LongAdder connectionsRefused = new LongAdder();
  private final LongAdder closedForMemory = new LongAdder();

  public void onMalformed() {
    malformed.increment();
  }

  public void onHandlerFault() {
    handlerFaults.increment();
  }

  public void onOpened() {
    connectionsOpened.increment();
  }

  public void onRefused() {
    connectionsRefused.increment();
  }

  public void onClosedForMemory(int connections) {
    closedForMemory.add(connections);
  }

  /// Connections closed because others needed the memory that they held.
  public long closedForMemory() {
    return closedForMemory.sum();
  }

  /// Frames that did not follow the protocol.
  public long malformed() {
    return malformed.sum();
  }

  /// Handlers that threw what no client can have caused: bugs.
  public long handlerFaults() {
    return handlerFaults.sum();
  }

  public long connectionsOpened() {
    return connectionsOpened.sum();
  }

  /// Connections closed at once because of a limit.
  public long connectionsRefused() {
    return connectionsRefused.sum();
  }
}
