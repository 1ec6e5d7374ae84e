package io.millrace.benchmark.floor;

/// Runs a step with the last of several calls.
final class Countdown implements Runnable {
  private final Runnable step;
  private int missing;

  Countdown(int calls, Runnable step) {
    this.missing = calls;
    this.step = step;
  }

  @Override
  public void run() {
    if (--missing == 0) {
      step.run();
    }
  }
}
