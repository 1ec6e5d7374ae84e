package io.millrace.simulation.client;

/// A client that has nothing to finish: it is idle as soon as it is stopped.
public abstract class RestlessClient implements SimulatedClient {

  private boolean stopped;

  @Override
  public final void stop() {
    stopped = true;
  }

  @Override
  public final boolean isIdle() {
    return stopped;
  }
}
