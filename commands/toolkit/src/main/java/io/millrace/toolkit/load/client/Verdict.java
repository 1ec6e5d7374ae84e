package io.millrace.toolkit.load.client;

import io.millrace.admin.text.Counts;
import java.util.Locale;

/// The check of all acknowledged records. A fault counts once for each consumer that meets it.
///
/// @param unread records that a consumer had not reached at the end, so that nothing is known
public record Verdict(
    long acknowledged, long lost, long duplicated, long reordered, long corrupt, long unread) {
  public Verdict plus(Verdict other) {
    return new Verdict(
        acknowledged + other.acknowledged,
        lost + other.lost,
        duplicated + other.duplicated,
        reordered + other.reordered,
        corrupt + other.corrupt,
        unread + other.unread);
  }

  public boolean passed() {
    return lost + duplicated + reordered + corrupt + unread == 0;
  }

  public String description() {
    return String.format(
        Locale.ROOT,
        "%s acknowledged: %,d lost, %,d duplicated, %,d reordered, %,d corrupt%s",
        Counts.of(acknowledged, "record"),
        lost,
        duplicated,
        reordered,
        corrupt,
        unread == 0 ? "" : ", " + Counts.grouped(unread) + " not read");
  }
}
