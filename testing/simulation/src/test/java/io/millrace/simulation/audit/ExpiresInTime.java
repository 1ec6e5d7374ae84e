package io.millrace.simulation.audit;

/// What has a time to live (records, offsets of groups that nobody is in, transactional ids,
/// producers) is there for that long, and gone soon after.
public final class ExpiresInTime {

  private ExpiresInTime() {}

  /// @param what for people
  /// @param there whether it is there now
  /// @param ageMs since it was written, or used last
  /// @param graceMs what it may stay beyond its time: until the next check for what has expired
  /// @throws InvariantBroken when it went too early, or has not gone
  public static void check(String what, boolean there, long ageMs, long lifeMs, long graceMs) {
    if (there ? ageMs > lifeMs + graceMs : ageMs < lifeMs) {
      throw new InvariantBroken(
          ExpiresInTime.class,
          String.format(
              "%s is %s after %d s; it has %d s to live",
              what, there ? "there" : "gone", ageMs / 1_000, lifeMs / 1_000));
    }
  }
}
