package io.millrace.runtime.real;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator.DelegatingHandle;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.util.UncheckedBooleanSupplier;

/// Sizes the reads of a TLS socket. All that is read gets decrypted and must be kept, so a read
/// takes at most one record while memory [is rationed][ReceiveMemory#isRationed].
final class EncryptedReads extends DelegatingHandle implements ExtendedHandle {
  private static final int RECORD_BYTES = 16 * 1024;

  private final ExtendedHandle adaptive;
  private final ReceiveMemory received;

  private EncryptedReads(ExtendedHandle adaptive, ReceiveMemory received) {
    super(adaptive);
    this.adaptive = adaptive;
    this.received = received;
  }

  static RecvByteBufAllocator around(RecvByteBufAllocator adaptive, ReceiveMemory received) {
    return () -> new EncryptedReads((ExtendedHandle) adaptive.newHandle(), received);
  }

  @Override
  public ByteBuf allocate(ByteBufAllocator allocator) {
    return allocator.ioBuffer(received.isRationed() ? Math.min(guess(), RECORD_BYTES) : guess());
  }

  @Override
  public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
    return adaptive.continueReading(maybeMore);
  }
}
