package com.example.commerce;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// Usage: `Main CONFIG setup`, `Main CONFIG audit [SECONDS]` or `Main CONFIG SERVICE...`.
public final class Main {
  private Main() {}

  public static void main(String[] args) throws Exception {
    if (args.length < 2) {
      System.err.println("usage: CONFIG (setup | audit [SECONDS] | SERVICE...)");
      System.err.println("services: checkout totals indexer notifier payments pruner billing");
      System.exit(2);
    }
    Config config = Config.load(Path.of(args[0]));
    switch (args[1]) {
      case "setup" -> Setup.run(config);
      case "audit" -> {
        Duration timeout = Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 0);
        System.exit(new Audit(config).run(timeout) ? 0 : 1);
      }
      default ->
          Stream.of(args)
              .skip(1)
              .map(name -> service(name, config))
              .toList()
              .forEach(Service::start);
    }
  }

  private static Service service(String name, Config config) {
    return switch (name) {
      case "checkout" -> new Customers(config);
      case "totals" -> new TotalsApp(config);
      case "indexer" -> new Indexer(config);
      case "billing" -> new Billing(config);
      case "notifier" -> new Notifier(config);
      case "payments" -> new Payments(config);
      case "pruner" -> new OutboxPruner(config);
      default -> throw new IllegalArgumentException("unknown service: " + name);
    };
  }
}
