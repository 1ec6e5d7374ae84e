package io.millrace.coordination.group.rebalance;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupMetadataManager;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/// Follows the rebalances of one shard. Confined to the shard's loop.
///
/// Kafka's coordinator gives reasons only to its logger, so this is its log context, and reads the
/// calls at any log level. It matches their format strings, which clients cannot influence. A
/// classic rebalance is logged when it starts. Other groups log a cause, and rebalance if a record
/// with a new group epoch follows.
public final class RebalanceRecorder extends LogContext {
  private static final Pattern CLASSIC_MEMBER_ID =
      Pattern.compile("[^ (\\[]*-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern MEMBERSHIP_CHANGE =
      Pattern.compile(
          "^\\[GroupId .* (joins the|left the \\w+ group|has left|fenced from the|updated its)");
  private static final Set<String> REBALANCING =
      Set.of("PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling");

  private record Cause(String group, String member, String reason, boolean failure) {}

  private final RebalanceHistory history;
  private @Nullable Cause cause;
  private boolean loaded;

  public RebalanceRecorder(LogContext context, RebalanceHistory history) {
    super(context.logPrefix());
    this.history = history;
  }

  public void onLoaded() {
    loaded = true;
  }

  /// Another broker sees how the rebalances of these groups end.
  public void onUnloaded(Predicate<String> groups) {
    history.forget(groups);
  }

  /// After a record other than an offset was applied.
  public void onRecord(ApiMessage key, String id, @Nullable Group group) {
    if (!loaded) {
      return;
    }
    if (group != null
        && (key instanceof ConsumerGroupMetadataKey
            || key instanceof ShareGroupMetadataKey
            || key instanceof StreamsGroupMetadataKey)) {
      Cause known =
          cause != null && cause.group.equals(id)
              ? cause
              : new Cause(id, "", "The subscribed topics or their partitions changed.", false);
      if (known.failure || !history.isOpen(id)) {
        history.begin(id, known.member, known.reason);
      }
      cause = null;
    }
    if (group == null || !REBALANCING.contains(group.stateAsString())) {
      history.end(id);
    }
  }

  /// Before a heartbeat or timer: an earlier cause does not explain its records.
  public void onOperation() {
    cause = null;
  }

  private void onMessage(String format, Object... arguments) {
    if (format.startsWith("Preparing to rebalance group")) {
      beginClassic(arguments[0], String.valueOf(arguments[3]));
    } else if (format.startsWith("Group {} removed dynamic members")) {
      beginClassic(arguments[0], "Removed members that did not rejoin in time: " + arguments[1]);
    } else if (format.startsWith("Member {} in group {} has failed")
        && history.isOpen(arguments[1].toString())) {
      beginClassic(arguments[1], "The session of member " + arguments[0] + " expired");
    } else if (MEMBERSHIP_CHANGE.matcher(format).find() && cause == null) {
      String text =
          MessageFormatter.arrayFormat(
                  format.substring("[GroupId {}]".length()),
                  Arrays.copyOfRange(arguments, 1, arguments.length))
              .getMessage();
      cause =
          new Cause(
              arguments[0].toString(),
              String.valueOf(arguments[1]),
              text.strip(),
              format.contains("fenced"));
    }
  }

  /// A classic group is stable only when its assignment is stored, which may fail.
  public void onSynced(String group) {
    history.end(group);
  }

  private void beginClassic(Object group, String reason) {
    Matcher member = CLASSIC_MEMBER_ID.matcher(RebalanceHistory.printable(reason));
    history.begin(group.toString(), member.find() ? member.group() : "", reason);
  }

  @Override
  public Logger logger(Class<?> owner) {
    if (owner != GroupMetadataManager.class) {
      return super.logger(owner);
    }
    var logger =
        new SubstituteLogger(owner.getName(), null, true) {
          @Override
          public void info(String format, Object first, Object second) {
            onMessage(format, first, second);
            super.info(format, first, second);
          }

          @Override
          public void info(String format, Object... arguments) {
            onMessage(format, arguments);
            super.info(format, arguments);
          }

          /// Subscription changes are logged at this level.
          @Override
          public void debug(String format, Object... arguments) {
            if (format.startsWith("[GroupId {}] Member {} updated its")) {
              onMessage(format, arguments);
            }
            super.debug(format, arguments);
          }
        };
    logger.setDelegate(super.logger(owner));
    return logger;
  }
}
