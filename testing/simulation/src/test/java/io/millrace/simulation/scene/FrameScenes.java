package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.FrameStage.EPOCH;
import static io.millrace.simulation.scene.FrameStage.FOLLOWER;
import static io.millrace.simulation.scene.FrameStage.LEADER;
import static io.millrace.simulation.scene.Stage.SECOND;
import static io.millrace.simulation.scene.Stage.check;

import io.millrace.log.StartReason;
import io.millrace.peer.MalformedResponseException;
import io.millrace.replication.frame.Fallback;
import io.millrace.replication.frame.FollowerSlot;
import io.millrace.replication.frame.FrameProtocolException;
import io.millrace.replication.frame.Join;
import io.millrace.replication.frame.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// The rules of [io.millrace.replication.frame], on one replica.
public final class FrameScenes {

  private FrameScenes() {}

  /// F3 and F5.
  public static void onlyAcknowledgedFramesAreCommitted() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(2);
    frames.send();
    List<Row> rows = frames.receive();
    check(rows.size() == 1 && rows.getFirst().endOffset == 2, "adjacent appends are not one row");
    frames.append(1);
    frames.send();
    frames.receive();
    checkCommitted(frames, 0);

    frames.request.onFrameProcessed();
    frames.send();

    checkCommitted(frames, 2);
  }

  /// F3: the follower could not append the row.
  public static void aSlotThatLeavesIsNotAcknowledged() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);
    frames.exchange();

    frames.request.leave(0, Fallback.STORAGE);
    frames.append(1);

    check(frames.exchange().isEmpty(), "a slot gets a row after it has left");
    checkCommitted(frames, 0);
  }

  /// F4.
  public static void aSyncingSlotAcknowledgesOnlyItsSyncedOffset() {
    FrameStage frames = FrameStage.joined(true);
    frames.append(3);
    frames.exchange();
    frames.exchange();
    checkCommitted(frames, 0);

    frames.request.status(0, 2, 0, false);
    frames.exchange();
    checkCommitted(frames, 2);

    frames.append(1);
    frames.request.status(0, 4, 0, false);
    checkEvicted(frames, Fallback.LOG_MISMATCH);
    checkCommitted(frames, 2);
  }

  /// F1: the follower may have truncated between the two epochs.
  public static void aSlotEndsWithItsLeaderEpoch() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);
    frames.exchange();

    frames.elect(LEADER, EPOCH + 2, LEADER, FOLLOWER);

    checkEvicted(frames, Fallback.ROLE_CHANGED);
    checkCommitted(frames, 0);
  }

  public static void aSlotEndsWhenItsFollowerLeavesTheIsr() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);

    frames.elect(LEADER, EPOCH, LEADER);

    checkEvicted(frames, Fallback.NOT_IN_SYNC);
  }

  /// F1: the follower's last record has an epoch that ended earlier in the leader's log.
  public static void aDivergedFollowerCannotJoin() {
    var frames = new FrameStage();
    frames.append(1);
    frames.elect(LEADER, EPOCH + 1, LEADER, FOLLOWER);
    frames.append(1);
    frames.fetch(0);

    frames.request.join(0, new Join(ReplicaScenes.TOPIC, 0, EPOCH + 1, 2, EPOCH, 2, 0, false));

    checkEvicted(frames, Fallback.LOG_MISMATCH);
    checkCommitted(frames, 0);
  }

  /// F6: the follower has restarted with an empty log, and the request of its former process was
  /// delayed.
  public static void aJoinOfAFormerProcessIsRefused() {
    var frames = new FrameStage();
    frames.append(1);
    ReplicaScenes.fetches(frames.partition, FOLLOWER, FrameStage.BROKER_EPOCH + 1, 0, -1);

    frames.request.join(0, new Join(ReplicaScenes.TOPIC, 0, EPOCH, 1, EPOCH, 1, 0, false));

    checkEvicted(frames, Fallback.SUPERSEDED);
    checkCommitted(frames, 0);
  }

  /// F6: the follower has given the stream up and lost the record, and an acknowledgement was
  /// delayed.
  public static void anOrdinaryFetchEndsTheSlot() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);
    frames.exchange();

    frames.fetch(0);

    checkEvicted(frames, Fallback.SUPERSEDED);
    checkCommitted(frames, 0);
  }

  /// With the default `replica.lag.time.max.ms` of 30 s.
  public static void anIdleFollowerIsCaughtUpAsOfItsLastRequest() {
    FrameStage frames = FrameStage.joined(false);
    frames.stage.pass(100 * SECOND);
    check(frames.exchange().isEmpty(), "an idle partition has a row");
    frames.stage.pass(20 * SECOND);
    frames.append(1);

    frames.stage.pass(9 * SECOND);
    frames.partition.transitions().onTick();
    check(
        frames.partition.transitions().proposal() == null,
        "leaves the ISR 29 s after its last request");

    frames.exchange();
    frames.stage.pass(2 * SECOND);
    frames.partition.transitions().onTick();
    check(frames.partition.transitions().proposal() != null, "stays in the ISR without the record");
  }

  /// F8: the slot keeps one range, and reads the rest from the log.
  public static void aBacklogIsSentInBoundedRows() {
    FrameStage frames = FrameStage.joined(false);
    frames.request.limitBytes(200);
    frames.exchange();
    frames.append(20);

    for (long offset = 0; offset < 20; ) {
      check(frames.stream.isDue(false, frames.stage.nanos()), "a backlog waits");
      Row row = frames.exchange().getFirst();
      check(row.startOffset == offset && row.endOffset > offset, "a row skips " + offset);
      check(row.length <= 200, "a row of " + row.length + " bytes");
      offset = row.endOffset;
    }

    frames.exchange();
    checkCommitted(frames, 20);
  }

  public static void retentionReachesAnIdleFollower() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(2);
    frames.exchange();
    frames.exchange();
    check(!frames.stream.isDue(true, frames.stage.nanos()), "an idle stream has a frame");

    frames.stage.with(
        _ -> frames.partition.guarded(log -> log.removal().raiseStart(1, 2, StartReason.TRIM)));

    check(frames.wakeups == 1, "the stream is not woken");
    check(frames.exchange().getFirst().logStartOffset == 1, "the log start offset is not sent");
  }

  public static void aHighWatermarkIsUrgentOnlyForConsumers() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);
    frames.exchange();
    frames.send();
    check(
        !frames.stream.isDue(false, frames.stage.nanos()),
        "a high watermark gets a frame of its own");
    frames.receive();
    frames.request.onFrameProcessed();

    frames.append(1);
    frames.request.status(0, FollowerSlot.NOT_SYNCING, 0, true);
    frames.exchange();
    frames.send();

    check(
        frames.stream.isDue(false, frames.stage.nanos()),
        "a consumer waits for the high watermark");
    check(frames.receive().getFirst().highWatermark == 2, "the high watermark is not sent");
  }

  /// Broker 1 follows here. It is elected while it is the only replica that is alive.
  public static void anElectedFollowerKeepsItsDeferredHighWatermark() {
    var frames = new FrameStage();
    frames.append(2);
    frames.elect(FOLLOWER, EPOCH + 1, LEADER, FOLLOWER);
    var slot = new FollowerSlot(() -> {});
    check(frames.partition.followerFrames().join(EPOCH + 1, slot) != null, "does not join");
    slot.defer(2);

    frames.elect(LEADER, EPOCH + 2, LEADER, FOLLOWER);

    checkCommitted(frames, 2);
    check(slot.fallback() == Fallback.ROLE_CHANGED, "the slot outlives its role");
  }

  /// A changed byte either leaves a valid request, or ends the stream.
  public static void malformedRequestsEndOnlyTheirStream() {
    int refused = 0;
    FrameStage frames = new FrameStage();
    frames.append(2);
    frames.request.join(0, new Join(ReplicaScenes.TOPIC, 0, EPOCH, 0, -1, 0, 0, true));
    frames.request.status(0, 0, 0, true);
    frames.request.leave(0, Fallback.STORAGE);
    byte[] valid = frames.nextRequest().unknownTaggedFields().getFirst().data();
    for (int i = 0; i < valid.length; i++) {
      for (byte[] field : variants(valid, i)) {
        try {
          frames.execute(field, 1);
        } catch (FrameProtocolException _) {
          refused++;
        }
        frames.stream.close();
      }
    }
    check(refused > valid.length, "only " + refused + " requests are refused");
    checkCommitted(frames, 0);
  }

  public static void malformedFramesAreRefusedOrStayWithinTheirResponse() {
    FrameStage frames = FrameStage.joined(false);
    frames.append(1);
    frames.send();
    ByteBuffer response = frames.response();
    byte[] valid = new byte[response.remaining()];
    response.get(valid);
    int refused = 0;
    for (int i = 0; i < valid.length; i++) {
      for (byte[] body : variants(valid, i)) {
        try {
          for (Row row : FrameStage.rows(ByteBuffer.wrap(body), 1)) {
            check(row.length >= 0 && row.position + row.length <= body.length, "a row overflows");
          }
        } catch (MalformedResponseException _) {
          refused++;
        }
      }
    }
    check(refused > valid.length, "only " + refused + " frames are refused");
  }

  /// Cut off at the index, and with two other values there.
  private static List<byte[]> variants(byte[] valid, int index) {
    byte[] negative = valid.clone();
    negative[index] ^= (byte) 0x80;
    byte[] larger = valid.clone();
    larger[index] += 5;
    return List.of(Arrays.copyOf(valid, index), negative, larger);
  }

  private static void checkCommitted(FrameStage frames, long offset) {
    long highWatermark = frames.partition.highWatermark();
    check(highWatermark == offset, "the high watermark is " + highWatermark + ", not " + offset);
  }

  private static void checkEvicted(FrameStage frames, Fallback reason) {
    List<Fallback> reasons = frames.exchange().stream().map(row -> row.fallback).toList();
    check(reasons.equals(List.of(reason)), "the frame has " + reasons + ", not " + reason);
  }
}
