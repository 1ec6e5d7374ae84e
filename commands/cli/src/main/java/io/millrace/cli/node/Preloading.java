package io.millrace.cli.node;

import io.millrace.metadata.raft.RecordComparisons;
import io.millrace.runtime.real.RealWorld;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Type;

/// What a node needs later in its start and what takes long, begun on a thread of its own while the
/// start goes its way. Whoever needs it meanwhile waits, as for any initialization.
final class Preloading {
  private static final String SELECTORS = "java.nio.channels.spi.SelectorProvider";

  private Preloading() {}

  /// Begins; returns at once.
  static void begin() {
    nameTheSelectors();
    // Its initializer needs its subclasses, so two threads that begin at both ends would deadlock.
    var _ = Type.INT8;
    Thread.ofPlatform().daemon().name("preload").start(Preloading::inOrderOfNeed);
  }

  private static void inOrderOfNeed() {
    RealWorld.preload();
    var _ = ApiKeys.values();
    var _ = Errors.values();
    RecordComparisons.link();
  }

  /// Java would look for selectors of somebody else's in every jar before it takes its own.
  private static void nameTheSelectors() {
    if (System.getProperty("os.name").equals("Linux") && System.getProperty(SELECTORS) == null) {
      System.setProperty(SELECTORS, "sun.nio.ch.EPollSelectorProvider");
    }
  }
}
