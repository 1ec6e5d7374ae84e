package io.millrace.simulation;

/// The loader that all tests run their clusters in, one after the other. Each further loader would
/// load and compile all classes again, which costs as much as ten runs.
public final class SharedLoader {

  public static final RunLoader RUNS = new RunLoader();

  private SharedLoader() {}
}
