package io.millrace.simulation.audit.admin;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.admin.AdminLedger.Shown;
import io.millrace.simulation.audit.admin.AdminLedger.Topic;
import org.jspecify.annotations.Nullable;

/// A topic whose creation was acknowledged is there with its id, with the partitions and the
/// setting that were acknowledged last, or with what was asked for later and never answered; a
/// topic whose deletion was acknowledged is not.
public final class AcknowledgedChangeStays {

  private AcknowledgedChangeStays() {}

  /// What is wrong with a topic as a broker shows it, null when nothing is.
  static @Nullable String difference(Topic topic, @Nullable Shown found) {
    return switch (topic.presence) {
      case DOUBTFUL -> null;
      case GONE -> found == null ? null : "was deleted and is there: " + found;
      case THERE -> {
        if (found == null) {
          yield "was created and is not there";
        }
        if (!topic.id.equals(found.id())) {
          yield "was created with the id " + topic.id + " and has " + found.id();
        }
        if (!topic.partitions.allows(found.partitions())) {
          yield "has " + found.partitions() + " partitions, due are " + topic.partitions;
        }
        yield topic.setting.allows(found.setting())
            ? null
            : "is set to " + found.setting() + ", due is " + topic.setting;
      }
    };
  }

  /// @param difference as [AdminLedger#difference] still finds it after all time to catch up
  public static InvariantBroken broken(String difference) {
    return new InvariantBroken(AcknowledgedChangeStays.class, difference);
  }
}
