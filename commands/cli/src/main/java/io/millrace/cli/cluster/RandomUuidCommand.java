package io.millrace.cli.cluster;

import io.millrace.toolkit.Console;
import org.apache.kafka.common.Uuid;
import picocli.CommandLine.Command;

/// `millrace random-uuid`.
@Command(
    name = "random-uuid",
    mixinStandardHelpOptions = true,
    description = "Print a new id for a cluster or a controller's directory.")
public final class RandomUuidCommand implements Runnable {
  private final Console console;

  public RandomUuidCommand(Console console) {
    this.console = console;
  }

  @Override
  public void run() {
    console.line(Uuid.randomUuid().toString());
  }
}
