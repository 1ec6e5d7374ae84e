package io.millrace.simulation.audit;

/// What is read was sent.
public final class NothingInvented {

  private NothingInvented() {}

  /// A record was read that no simulated client can have written.
  public static InvariantBroken unknown(Object record) {
    return new InvariantBroken(
        NothingInvented.class, "a record was read that nobody wrote: " + record);
  }
}
