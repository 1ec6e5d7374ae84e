package io.millrace.console.records;

import io.millrace.console.call.Visitor;
import org.apache.kafka.common.protocol.ApiKeys;

/// Where it is noted what visitors did that no request of theirs to a broker shows.
@FunctionalInterface
public interface AuditTrail {

  /// @param what such as `read unmasked`
  void note(Visitor visitor, ApiKeys api, String topic, String what);
}
