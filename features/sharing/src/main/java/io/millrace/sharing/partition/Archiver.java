package io.millrace.sharing.partition;

import io.millrace.sharing.letter.DeadLetterSender;
import io.millrace.sharing.window.DeliveryRange;
import io.millrace.sharing.window.DeliveryWindow;
import io.millrace.sharing.window.ShareSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.fetch.RecordState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves records from ARCHIVING to ARCHIVED, one batch of dead letters at a time.
///
/// ARCHIVING is committed before the letter is written, so no later leader can deliver a record
/// that has a letter. The letter is committed before ARCHIVED, so none is lost. A failure in
/// between repeats the letter.
final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  private static final int MAX_LETTERS = 500;
  private static final long BACKOFF_STEP_MS = 50;
  private static final long MAX_BACKOFF_MS = 1_000;
  private static final long INCOMPLETE_REPORT_NANOS = TimeUnit.HOURS.toNanos(24);

  /// Fewer failures in a row are normal during a leader change.
  private static final int REPORTED_FAILURES = 5;

  private final ShareLoop loop;
  private final SharePartition owner;
  private final StoredState state;
  private boolean active;
  private int failures;
  private String failure = "";
  private long incomplete;
  private long lastIncompleteNanos;

  Archiver(ShareLoop loop, SharePartition owner, StoredState state) {
    this.loop = loop;
    this.owner = owner;
    this.state = state;
  }

  /// Why letters cannot be written, or empty.
  String failure() {
    return failure;
  }

  /// Letters written without their copy. The count restarts after 24 hours without one.
  long incompleteLetters() {
    return loop.nanos() - lastIncompleteNanos < INCOMPLETE_REPORT_NANOS ? incomplete : 0;
  }

  void maybeStart(DeliveryWindow window) {
    if (active || window.ranges().count(RecordState.ARCHIVING) == 0) {
      return;
    }
    active = true;
    List<DeliveryRange> ranges = new ArrayList<>();
    long room = MAX_LETTERS;
    for (var pending = window.ranges().archiving().iterator();
        room > 0 && pending.hasNext();
        room -= ranges.getLast().size()) {
      DeliveryRange range = pending.next();
      ranges.add(
          range.withOffsets(range.first(), Math.min(range.last(), range.first() + room - 1)));
    }
    state.whenStored(error -> {
      if (error == Errors.NONE) {
        send(window, ranges);
      } else {
        loop.scheduleMs(MAX_BACKOFF_MS, this::finish);
      }
    });
  }

  private void send(DeliveryWindow window, List<DeliveryRange> ranges) {
    ShareSettings settings = owner.settings();
    if (settings.deadLetterTopic().isEmpty()) {
      loop.mailbox().post(() -> archive(window, ranges, Long.MAX_VALUE, false));
      return;
    }
    loop.letters()
        .send(
            new DeadLetterSender.Letters(
                owner.key().groupId(), settings, owner.partition(), ranges),
            stored -> {
              countIncomplete(stored);
              archive(window, ranges, stored.lastOffset(), true);
            },
            reason -> onFailure(settings.deadLetterTopic(), reason));
  }

  private void countIncomplete(DeadLetterSender.Stored stored) {
    if (stored.incomplete() == 0) {
      return;
    }
    long earlier = incompleteLetters();
    if (earlier == 0) {
      LOG.warn(
          "{}: {} dead letters up to offset {} have no copy: the record is too large, deleted or corrupt",
          owner,
          stored.incomplete(),
          stored.lastOffset());
    }
    incomplete = earlier + stored.incomplete();
    lastIncompleteNanos = loop.nanos();
  }

  private void archive(
      DeliveryWindow window, List<DeliveryRange> ranges, long last, boolean stored) {
    for (DeliveryRange range : ranges) {
      if (range.first() <= last) {
        window.archive(range.withOffsets(range.first(), Math.min(last, range.last())), stored);
      }
    }
    failures = 0;
    failure = "";
    finish();
  }

  private void onFailure(String topic, String reason) {
    if (++failures >= REPORTED_FAILURES) {
      failure = "dead letters cannot be written to " + topic + ": " + reason;
    }
    if (failures == REPORTED_FAILURES) {
      LOG.warn("{}: {}", owner, failure);
    }
    loop.scheduleMs(Math.min(failures * BACKOFF_STEP_MS, MAX_BACKOFF_MS), this::finish);
  }

  private void finish() {
    active = false;
    owner.onChange();
  }
}
