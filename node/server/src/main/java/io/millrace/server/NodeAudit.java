package io.millrace.server;

import io.millrace.config.AuditSettings;
import io.millrace.config.NodeConfig;
import io.millrace.management.audit.AuditLog;
import io.millrace.management.audit.AuditTopic;
import io.millrace.peer.Peers;
import io.millrace.runtime.World;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.security.SignInObserver;
import io.millrace.spi.management.ChangeHandler;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The node's audit log, where its configuration asks for one. Elsewhere nothing is observed.
record NodeAudit(@Nullable AuditLog log) {

  /// @param brokers the way to them
  /// @param image the cluster as this node sees it
  static NodeAudit of(
      World world, NodeConfig config, Peers brokers, Supplier<MetadataImage> image) {
    AuditSettings settings = AuditSettings.of(config.values().originals());
    AuditTopic topic =
        settings.topic().isEmpty()
            ? null
            : new AuditTopic(world, brokers, image, settings.topic(), config.nodeId());
    return new NodeAudit(AuditLog.of(world, config.nodeId(), settings, topic));
  }

  SignInObserver signIns() {
    return log == null ? SignInObserver.NONE : log;
  }

  Authorization over(Authorization rights) {
    return log == null || rights.plugin().isEmpty() ? rights : log.over(rights);
  }

  void changed(Caller caller, ChangeHandler.AuditEntry entry, String id, Errors result) {
    if (log != null) {
      log.changed(caller, entry, id, result);
    }
  }

  /// Tells how many events there were, and how many were lost.
  MetricSource figures() {
    return out -> {
      if (log != null) {
        out.single(
            "millrace_audit_events_total", Kind.COUNTER, "Audit events written.", log.written());
        out.single(
            "millrace_audit_lost_total",
            Kind.COUNTER,
            "Audit events that are missing in the file or the topic.",
            log.lost());
      }
    };
  }

  long lostEvents() {
    return log == null ? 0 : log.lost();
  }

  void close() {
    if (log != null) {
      log.close();
    }
  }
}
