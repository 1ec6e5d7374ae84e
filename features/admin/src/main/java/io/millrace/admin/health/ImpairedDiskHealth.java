package io.millrace.admin.health;

import io.millrace.admin.api.Operation;
import io.millrace.admin.report.ImpairedDisk;
import java.util.List;

/// Finds disks that hang, and disks or brokers that are much slower than their peers.
final class ImpairedDiskHealth {
  private static final String RETURNS = " Other in-sync replicas take over until it has recovered.";

  private ImpairedDiskHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "disk latency",
        ImpairedDisk.OPERATION,
        new Operation.NoParameters(),
        report ->
            report.brokers().entrySet().stream()
                .flatMap(broker ->
                    broker.getValue().stream()
                        .map(disk -> problem(broker.getKey(), disk).at(List.of(broker.getKey()))))
                .distinct()
                .toList());
  }

  private static Problem problem(int broker, ImpairedDisk disk) {
    String subject = "the disk of " + disk.path() + " on broker " + broker;
    String checkDevice = "Check the device and the kernel log." + RETURNS;
    return switch (disk.cause()) {
      case STALLED ->
          Problem.of(
              ProblemKind.DISK_STALLED,
              subject + (disk.latencyMs() > 0 ? " does not respond" : " has hung recently"),
              checkDevice);
      case SLOW_DISK ->
          Problem.of(
              ProblemKind.DISK_SLOW,
              subject
                  + " takes "
                  + disk.latencyMs()
                  + " ms per call, much longer than those of other brokers",
              checkDevice);
      case SLOW_PROCESS ->
          Problem.of(
              ProblemKind.BROKER_SLOW,
              "broker "
                  + broker
                  + " waits "
                  + disk.latencyMs()
                  + " ms for a CPU, much longer than other brokers",
              "Check its CPU limit, swapping and garbage collection." + RETURNS);
    };
  }
}
