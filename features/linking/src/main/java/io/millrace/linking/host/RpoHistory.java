package io.millrace.linking.host;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.link.RpoSample;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The RPO values that this broker has seen in the last hour, as a link's coordinator or its
/// source.
public final class RpoHistory {
  public static final Operation<NoParameters, List<RpoSample>> OF_BROKER =
      Operation.internal("links/broker/rpo-history", NoParameters.class, new TypeReference<>() {});

  private static final long STEP_MS = 15_000;
  private static final long RETENTION_MS = 3_600_000;

  /// An hour of 40 links. Other clusters choose the names, so the number must be bounded.
  private static final int MAX_SAMPLES = 9_600;

  private record Key(String link, String mirrorClusterId, long fromMs) {}

  private final SequencedMap<Key, Long> highest = new LinkedHashMap<>();

  /// @param rpoMs null if unknown
  public void add(String link, String mirrorClusterId, long nowMs, @Nullable Long rpoMs) {
    if (rpoMs != null) {
      highest.merge(new Key(link, mirrorClusterId, nowMs - nowMs % STEP_MS), rpoMs, Math::max);
    }
    if (highest.size() > MAX_SAMPLES) {
      highest.pollFirstEntry();
    }
  }

  public List<RpoSample> read(long nowMs) {
    highest.keySet().removeIf(key -> key.fromMs < nowMs - RETENTION_MS);
    List<RpoSample> samples = new ArrayList<>();
    highest.forEach((key, rpoMs) ->
        samples.add(
            new RpoSample(key.link, key.mirrorClusterId, key.fromMs, key.fromMs + STEP_MS, rpoMs)));
    return samples;
  }
}
