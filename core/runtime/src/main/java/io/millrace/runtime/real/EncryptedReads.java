package io.millrace.runtime.real;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator.DelegatingHandle;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;

/// Sizes the reads of a TLS socket. All that is read gets decrypted and must be kept, so a read
/// takes at most one record while memory [is rationed][ReceiveMemory#isRationed].
final class EncryptedReads extends DelegatingHandle implements ExtendedHandle {
  private static final int RECORD_BYTES = 16 * 1024;

  private final ExtendedHandle adaptive;
  private final ReceiveMemory received;
  private final LoopMemory memory;
  private final BooleanSupplier direct;

  /// @param direct whether the next read is decrypted at once, so that its buffer can be shared
  EncryptedReads(
      ExtendedHandle adaptive, ReceiveMemory received, LoopMemory memory, BooleanSupplier direct) {
    super(adaptive);
    this.adaptive = adaptive;
    this.received = received;
    this.memory = memory;
    this.direct = direct;
  }

  @Override
  public ByteBuf allocate(ByteBufAllocator allocator) {
    if (received.isRationed()) {
      return allocator.ioBuffer(Math.min(guess(), RECORD_BYTES));
    }
    return direct.getAsBoolean() ? memory.ciphertextBuffer() : allocator.ioBuffer(guess());
  }

  @Override
  public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
    return adaptive.continueReading(maybeMore);
  }
}
