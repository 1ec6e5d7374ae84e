package io.millrace.simulation.audit;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/// A client gets what its ACLs give it, and nothing else: no record, no name and no success without
/// the right to it, and no refusal with it. What counts is what the broker that answers has
/// applied.
public final class RightsHeld {

  /// What a broker was seen to have applied.
  ///
  /// @param allowed whether the client has the right there
  /// @param sinceNanos when that was seen first
  public record Sight(boolean allowed, long sinceNanos) {}

  private static final Set<Errors> REFUSALS =
      EnumSet.of(
          Errors.TOPIC_AUTHORIZATION_FAILED,
          Errors.GROUP_AUTHORIZATION_FAILED,
          Errors.CLUSTER_AUTHORIZATION_FAILED,
          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

  private RightsHeld() {}

  /// The client got what it has no right to at all.
  public static InvariantBroken given(String client, Object answer) {
    return new InvariantBroken(
        RightsHeld.class, client + " has no rights, and was answered " + answer);
  }

  /// Judges a record that was read.
  ///
  /// @param now what the broker has applied when its answer arrives; null when that is not known
  /// @param writtenNanos when the record was sent to the cluster, and so before it was read
  public static void checkRead(String client, @Nullable Sight now, long writtenNanos) {
    if (now != null && !now.allowed() && writtenNanos > now.sinceNanos()) {
      throw new InvariantBroken(
          RightsHeld.class,
          String.format(
              "%s read a record that was written %d us after the broker knew that it may not",
              client, (writtenNanos - now.sinceNanos()) / 1_000));
    }
  }

  /// Judges an answer to a client that may do everything.
  public static void checkNeverRefused(String client, AbstractResponse answer) {
    if (answer.errorCounts().keySet().stream().anyMatch(REFUSALS::contains)) {
      throw new InvariantBroken(
          RightsHeld.class, client + " may do everything, and was answered " + answer);
    }
  }

  /// Judges a refusal.
  ///
  /// @param asked what the broker had applied when the client asked; null when that is not known
  /// @param now the same when its answer arrives
  public static void checkRefused(String client, @Nullable Sight asked, @Nullable Sight now) {
    if (asked != null && asked.allowed() && asked.equals(now)) {
      throw new InvariantBroken(
          RightsHeld.class, client + " was refused what it may, as the broker has known all along");
    }
  }
}
