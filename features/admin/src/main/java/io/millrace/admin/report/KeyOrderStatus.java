package io.millrace.admin.report;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.text.Counts;
import org.jspecify.annotations.Nullable;

/// What waits in a share-partition with `share.order=key`, among the records that its leader has
/// read ahead.
///
/// @param waiting the records behind an earlier one of their key
/// @param heldKeys the keys that wait for the deadline of a lost lock
/// @param limitReached whether workers are idle, and the leader can read no further ahead
/// @param blocker the record that holds up most; null if none waits
public record KeyOrderStatus(
    long waiting, long heldKeys, boolean limitReached, @Nullable Blocker blocker) {

  /// The first unfinished record of a key.
  ///
  /// @param key its first 64 bytes, as text or as `0x` and hexadecimal digits; null unless the
  ///   caller may read the topic
  /// @param state `available`, `locked`, `backoff`, `dead-letter` or `held`
  /// @param waiting the records that it holds up
  public record Blocker(
      @Nullable String key, long offset, String state, int deliveries, long waiting) {

    public String describe() {
      String activity =
          switch (state) {
            case "locked" -> "is locked";
            case "backoff" -> "waits for its retry";
            case "dead-letter" -> "waits for its dead letter";
            case "held" -> "waits for the deadline of a lost lock";
            default -> "waits for a member";
          };
      return "offset %s%s %s (delivery count %s), and holds up %s"
          .formatted(
              offset,
              key == null ? "" : " of key " + RequestParser.quote(key),
              activity,
              deliveries,
              Counts.of(waiting, "record"));
    }
  }

  public KeyOrderStatus withoutKey() {
    return blocker == null
        ? this
        : new KeyOrderStatus(
            waiting,
            heldKeys,
            limitReached,
            new Blocker(null, blocker.offset, blocker.state, blocker.deliveries, blocker.waiting));
  }
}
