package io.millrace.admin.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// The newest change events in a broker's audit files.
///
/// @param position where the next read continues
/// @param changes lines of the file, the oldest first
/// @param truncated whether older changes are omitted; null from release 0.8
public record AuditTail(long position, List<String> changes, @Nullable Boolean truncated) {

  public record Request(
      @JsonPropertyDescription("BROKER:POSITION from the previous response.") List<String> from) {

    private static final Pattern POSITION = Pattern.compile("\\d{1,10}:\\d{1,18}");

    public Request {
      if (!from.stream().allMatch(POSITION.asMatchPredicate())) {
        throw new InvalidRequestException("Each 'from' must be BROKER:POSITION.");
      }
    }

    public static Request of(Map<Integer, Long> positions) {
      return new Request(
          positions.entrySet().stream().map(it -> it.getKey() + ":" + it.getValue()).toList());
    }

    public long position(int broker) {
      String prefix = broker + ":";
      return from.stream()
          .filter(it -> it.startsWith(prefix))
          .mapToLong(it -> Long.parseLong(it.substring(prefix.length())))
          .findFirst()
          .orElse(0);
    }
  }
}
