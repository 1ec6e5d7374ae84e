package io.millrace.admin.group;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.group.Arrivals.Waiting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The next record at a consumer's offset, with its timestamp.
public record RecordTime(
    NextRecord next,
    @JsonPropertyDescription("Null if there is no record, or its leader has not read it.")
        @Nullable Long timestampMs) {

  public static final int MAX_POSITIONS = 1_000;

  public static final Operation<Request, List<RecordTime>> OPERATION =
      Operation.filtered(
          "record-times",
          "The timestamp of the next record at each offset, in the topics that the caller may read.",
          Request.class,
          new TypeReference<>() {});

  public record Request(@JsonPropertyDescription("At most 1,000.") List<Waiting> positions) {}
}
