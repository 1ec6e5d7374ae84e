package io.millrace.sharing.session;

import io.millrace.sharing.partition.Acquired;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of a [ShareRequest]. Its receiver owns the file references of the acquired records.
public record ShareResponse(Errors error, int lockMs, Map<PartitionId, Result> partitions) {

  /// The result for one partition.
  public static final class Result {
    Errors fetchError = Errors.NONE;
    Errors acknowledgeError = Errors.NONE;
    @Nullable Acquired acquired;

    Result() {}

    public Errors fetchError() {
      return fetchError;
    }

    public Errors acknowledgeError() {
      return acknowledgeError;
    }

    public @Nullable Acquired acquired() {
      return acquired;
    }
  }
}
