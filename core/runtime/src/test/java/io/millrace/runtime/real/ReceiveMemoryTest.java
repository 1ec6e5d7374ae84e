package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.ReceiveBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What connections hold while a request of theirs is unfinished.
class ReceiveMemoryTest {

  private static final int CONNECTIONS = 1_000;
  private static final long DIRECT_BYTES = 64L << 20;
  private static final int LARGE = 32 << 20;
  private static final int LONG = LoopMemory.STANDARD_BYTES * 3 / 2;

  private boolean outgoing;
  private final LoopMemory memory =
      new LoopMemory(
          DIRECT_BYTES, 1, new OverflowMemory(new MemoryLimits(DIRECT_BYTES, 2 * DIRECT_BYTES)));
  private final List<Receiver> receivers = new ArrayList<>();

  /// One connection's memory, as Netty and a handler use it.
  private final class Receiver {
    private final ReceiveMemory held = new ReceiveMemory(memory, outgoing);
    private final RecvByteBufAllocator.ExtendedHandle reads = held.newHandle();
    private final ReceiveBuffer shown = new ReceiveBuffer(ByteBuffer.allocate(0));

    Receiver() {
      receivers.add(this);
    }

    /// Reads `bytes`, of which the handler takes `taken`.
    void receive(byte[] bytes, int taken, int frameBytes) {
      for (int read = 0; read < bytes.length; ) {
        ByteBuf into = reads.allocate(UnpooledByteBufAllocator.DEFAULT);
        int length = Math.min(into.writableBytes(), bytes.length - read);
        into.writeBytes(bytes, read, length).release();
        read += length;
      }
      held.show(shown);
      shown.readIndex(shown.readIndex() + taken);
      held.handled(shown.readIndex(), frameBytes);
      held.endRead();
    }

    byte[] unfinished() {
      held.show(shown);
      byte[] bytes = new byte[shown.readableBytes()];
      shown.bytes().get(shown.readIndex(), bytes);
      return bytes;
    }
  }

  @AfterEach
  void nothingIsLentInTheEnd() {
    receivers.forEach(receiver -> receiver.held.release());
    assertThat(memory.bytesLent()).isZero();
    memory.close();
  }

  private static byte[] bytes(int from, int count) {
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      bytes[i] = (byte) (from + i);
    }
    return bytes;
  }

  @Test
  void manySlowConnectionsHoldLittleMoreThanWhatTheyHaveSent() {
    for (int i = 0; i < CONNECTIONS; i++) {
      new Receiver().receive(bytes(i, 7), 2, 100_000);
    }

    assertThat(memory.bytesLent()).isLessThan(DIRECT_BYTES / 16 + CONNECTIONS * 1_024L);
    for (int i = 0; i < CONNECTIONS; i++) {
      assertThat(receivers.get(i).unfinished()).isEqualTo(bytes(i + 2, 5));
    }
  }

  @Test
  void whatMovedToLittleMemoryGoesOnInMuch() {
    for (int i = 0; i < CONNECTIONS; i++) {
      new Receiver().receive(bytes(i, 10), 0, 200_000);
    }
    Receiver last = receivers.getLast();
    last.receive(bytes(CONNECTIONS - 1 + 10, 20_000), 0, 200_000);
    assertThat(last.unfinished()).isEqualTo(bytes(CONNECTIONS - 1, 20_010));

    last.receive(bytes(0, 100), 20_110, 0);
    assertThat(last.unfinished()).isEmpty();
  }

  /// Reads a frame of [#LARGE] in parts, and has the handler take `taken` of it in the end.
  private long receiveLarge(Receiver receiver, int taken) {
    byte[] read = new byte[64 * 1024];
    long most = 0;
    for (int have = read.length; have <= LARGE; have += read.length) {
      // What a handler asks for: a quarter of a quarter of the frame, and so on.
      int stage = LARGE;
      while (stage / 4 > have) {
        stage /= 4;
      }
      boolean isWhole = have == LARGE;
      receiver.receive(read, isWhole ? taken : 0, isWhole ? 0 : stage);
      most = Math.max(most, memory.bytesLent());
      assertThat(memory.bytesLent()).isLessThanOrEqualTo(Math.max(4L * have, 1 << 20));
    }
    return most;
  }

  @Test
  void aLargeFrameTakesWhatItIsLong() {
    assertThat(receiveLarge(new Receiver(), LARGE)).isEqualTo(LARGE);
    assertThat(memory.bytesLent()).isZero();
  }

  @Test
  void aLargeResponseInTlsRecordsMovesOnlyAFewTimes() {
    int length = 8 << 20;
    byte[] read = bytes(0, 16 << 10);
    Receiver receiver = new Receiver();
    Set<Integer> capacities = new TreeSet<>();
    for (int have = 0; have < length; have += read.length) {
      receiver.receive(read, 0, length);
      capacities.add(receiver.held.heldBytes());
    }

    assertThat(capacities).hasSize(4).endsWith(length);
    assertThat(receiver.unfinished()).isEqualTo(bytes(0, length));
  }

  @Test
  void whatComesBehindALargeFrameDoesNotKeepItsMemory() {
    Receiver receiver = new Receiver();
    receiveLarge(receiver, LARGE - 10);
    assertThat(memory.bytesLent()).isLessThan(1_000);
    assertThat(receiver.unfinished()).isEqualTo(new byte[10]);
  }

  @Test
  void aRequestBeginsAtACacheLineInNewMemoryAndInUsed() {
    for (int i = 0; i < CONNECTIONS; i++) {
      Receiver receiver = new Receiver();
      receiver.receive(bytes(i, 7), 7, 0);
      receiver.receive(bytes(i, 7), 0, 100_000);

      assertThat(receiver.unfinished()).isEqualTo(bytes(i, 7));
      assertThat(receiver.shown.bytes().alignmentOffset(receiver.shown.readIndex(), 64)).isZero();
    }
  }

  /// Reads all but the end of a frame that is half again as long as standard memory.
  private static void beginLongFrame(Receiver receiver) {
    receiver.receive(bytes(0, LoopMemory.STANDARD_BYTES), 0, LONG);
    receiver.receive(bytes(0, LONG - LoopMemory.STANDARD_BYTES - 1), 0, LONG);
  }

  @Test
  void theNextLongFrameBeginsAndEndsInTheMemoryOfTheLast() {
    Receiver follower = new Receiver();
    beginLongFrame(follower);
    ByteBuffer used = follower.shown.bytes();
    follower.receive(bytes(0, 1), LONG, 0);

    follower.receive(bytes(3, LONG), 0, 0);

    assertThat(follower.unfinished()).isEqualTo(bytes(3, LONG));
    assertThat(follower.shown.bytes()).isSameAs(used);
  }

  @Test
  void onlyAFewLongFramesGetMoreMemoryThanTheyNeed() {
    for (int i = 0; i < 20; i++) {
      beginLongFrame(new Receiver());
    }

    assertThat(memory.bytesLent()).isEqualTo(2L * LoopMemory.WIDE_BYTES + 18L * LONG);
    assertThat(receivers)
        .allSatisfy(receiver -> assertThat(receiver.unfinished()).isEqualTo(bytes(0, LONG - 1)));
  }

  @Test
  void largeResponsesReuseOneBlock() {
    outgoing = true;
    Receiver follower = new Receiver();
    Set<ByteBuffer> used = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int length : new int[] {2_500_000, 3_000_000, 1_100_000}) {
      follower.receive(bytes(0, 10), 0, length);
      follower.receive(bytes(10, length - 11), 0, length);
      assertThat(follower.unfinished()).isEqualTo(bytes(0, length - 1));
      used.add(follower.shown.bytes());
      follower.receive(bytes(0, 1), length, 0);
    }
    assertThat(used).hasSize(1);
  }

  @Test
  void aLargeResponseTakesNoDirectMemory() {
    outgoing = true;
    int length = (int) (DIRECT_BYTES / 8) + 1;
    Receiver follower = new Receiver();
    follower.receive(bytes(0, 10), 0, length);
    follower.receive(bytes(10, length - 11), 0, length);

    assertThat(memory.bytesLent()).isZero();
    assertThat(Arrays.mismatch(follower.unfinished(), bytes(0, length - 1))).isNegative();
    follower.receive(bytes(0, 1), length, 0);
    assertThat(follower.held.heldBytes()).isZero();
  }

  @Test
  void onlyASingleResponseMayExceedTheDirectMemory() {
    var overflow = new OverflowMemory(new MemoryLimits(64, 128));
    assertThat(overflow.reserve(129)).isFalse();
    assertThat(overflow.reserve(100)).isTrue();
    assertThat(overflow.reserve(25)).isFalse();
    overflow.release(100);
    assertThat(List.of(overflow.reserve(25), overflow.reserve(25), overflow.reserve(25)))
        .containsExactly(true, true, false);
  }

  @Test
  void theResponsePoolReplacesSmallBlocksAndKeepsItsLimit() {
    int limit = (int) (DIRECT_BYTES / 16);
    memory.giveBack(memory.takeForResponse(limit / 2));
    assertThat(memory.takeForResponse(limit + 1)).isNull();

    LoopMemory.Block all = memory.takeForResponse(limit);

    assertThat(all.capacity()).isEqualTo(limit);
    assertThat(memory.takeForResponse(limit / 2)).isNull();
    memory.giveBack(all);
  }

  @Test
  void aFewKeepTheirPlaceInStandardMemory() {
    Receiver receiver = new Receiver();
    receiver.receive(bytes(0, 10), 0, 0);

    assertThat(memory.bytesLent()).isEqualTo(LoopMemory.STANDARD_BYTES);
    assertThat(receiver.unfinished()).isEqualTo(bytes(0, 10));
  }

  @Test
  void exhaustedMemoryLeavesLaterRequestsInTheKernel() {
    LoopMemory.Block others = memory.take((int) DIRECT_BYTES / 4);
    Receiver receiver = new Receiver();
    int received = 0;
    while (received < LONG) {
      ByteBuf into = receiver.reads.allocate(UnpooledByteBufAllocator.DEFAULT);
      int room = into.writableBytes();
      into.release();
      assertThat(room).isBetween(1, received == 0 ? 9_000 : LONG - received + 128);
      receiver.receive(bytes(received, room), 0, LONG);
      received += room;
    }
    assertThat(receiver.unfinished()).isEqualTo(bytes(0, received));
    memory.giveBack(others);
  }
}
