package io.millrace.cli.size;

import io.millrace.admin.text.ByteCount;
import java.util.Locale;

/// A resource that can limit a node.
enum Resource {
  DISK_SPACE(0.8),
  DISK_WRITES(0.6),
  NETWORK_IN(0.6),
  NETWORK_OUT(0.6),
  CPU(0.6),
  HEAP(0.5),
  /// A part of the heap. One topic may use three quarters, and a redeployment doubles the state.
  PRODUCER_STATE(0.375);

  /// The rest absorbs bursts, skew and replicas that catch up.
  final double maxUtilization;

  Resource(double maxUtilization) {
    this.maxUtilization = maxUtilization;
  }

  String key() {
    return name().toLowerCase(Locale.ROOT);
  }

  String label() {
    return this == CPU ? name() : key().replace('_', ' ');
  }

  String format(double amount) {
    return switch (this) {
      case CPU -> String.format(Locale.ROOT, "%.2f cores", amount);
      case DISK_SPACE, HEAP, PRODUCER_STATE -> ByteCount.text((long) amount);
      case DISK_WRITES, NETWORK_IN, NETWORK_OUT -> ByteCount.text((long) amount) + "/s";
    };
  }
}
