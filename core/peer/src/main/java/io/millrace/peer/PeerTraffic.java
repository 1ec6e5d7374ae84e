package io.millrace.peer;

import java.util.concurrent.atomic.LongAdder;

/// What goes to other nodes and comes back, over all connections of one [Peers]. Only ever grows.
/// Any thread.
public final class PeerTraffic {

  private final LongAdder requests = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder responses = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();

  void onRequest(int bytes) {
    requests.increment();
    sentBytes.add(bytes);
  }

  void onResponse(int bytes) {
    responses.increment();
    receivedBytes.add(bytes);
  }

  public long requests() {
    return requests.sum();
  }

  public long sentBytes() {
    return sentBytes.sum();
  }

  public long responses() {
    return responses.sum();
  }

  public long receivedBytes() {
    return receivedBytes.sum();
  }
}
