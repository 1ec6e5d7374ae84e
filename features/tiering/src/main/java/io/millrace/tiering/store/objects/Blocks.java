package io.millrace.tiering.store.objects;

import io.millrace.runtime.ThreadBuffer;
import io.millrace.tiering.store.DamagedObjectException;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.transfer.Transfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Seals and opens the blocks of one object, one at a time in one buffer. Not thread-safe.
///
/// An object is a row of blocks, at least one. Each block can be checked alone, so a ranged read
/// needs nothing else.
///
/// ```
/// 2 bytes   "MR"
/// 1         version: 1
/// 1         1 in the object's last block, else 0
/// 4         id of the key, 0 without encryption
/// 8         salt, drawn for each object
/// 65,536    content; the last block may have less
/// 16        AES-GCM's tag; without encryption a CRC-32C, the block's number and 8 zeros
/// ```
///
/// The CRC covers the object's name, the header and the content. GCM's nonce is the salt and the
/// block's number, and its associated data is the header. So a block in the wrong place is damage.
final class Blocks {
  static final int CONTENT_BYTES = 64 << 10;
  private static final int HEADER_BYTES = 16;
  private static final int CHECK_BYTES = 16;
  private static final int OVERHEAD = HEADER_BYTES + CHECK_BYTES;
  static final int STORED_BYTES = CONTENT_BYTES + OVERHEAD;

  private static final int MAGIC = 'M' << 24 | 'R' << 16 | 1 << 8;
  private static final int LAST = 1;
  private static final int KEY_AT = 4;
  private static final int SALT_AT = 8;

  private static final ThreadBuffer OPENED = ThreadBuffer.onHeap(STORED_BYTES);

  private final String object;
  private final byte[] name;
  private final KeyRing keys;
  private final ByteBuffer block;
  private final CRC32C crc = new CRC32C();
  private @Nullable Cipher cipher;
  private @Nullable SecretKeySpec key;

  private Blocks(String object, KeyRing keys, ByteBuffer block) {
    this.object = object;
    this.name = object.getBytes(StandardCharsets.UTF_8);
    this.keys = keys;
    this.block = block;
  }

  /// @param contentBytes the most that the object may hold
  static Blocks toSeal(String object, KeyRing keys, int contentBytes) {
    return new Blocks(
        object, keys, ByteBuffer.allocate(Math.min(contentBytes, CONTENT_BYTES) + OVERHEAD));
  }

  /// For the calling thread, until it opens the next object.
  static Blocks toOpen(String object, KeyRing keys) {
    return new Blocks(object, keys, OPENED.take());
  }

  static int count(int contentBytes) {
    return Math.max(1, Math.ceilDiv(contentBytes, CONTENT_BYTES));
  }

  static long storedBytes(int contentBytes) {
    return contentBytes + (long) count(contentBytes) * OVERHEAD;
  }

  /// Block `number` of `contentBytes` bytes from `source`. Valid until the next call.
  ByteBuffer seal(int number, int contentBytes, long salt, Transfer source) throws IOException {
    int position = number * CONTENT_BYTES;
    int length = Math.min(CONTENT_BYTES, contentBytes - position);
    block
        .clear()
        .putInt(position + length == contentBytes ? MAGIC | LAST : MAGIC)
        .putInt(keys.currentId())
        .putLong(salt);
    source.at(block.slice(HEADER_BYTES, length), position);
    if (isEncrypted()) {
      crypt(Cipher.ENCRYPT_MODE, number, length);
    } else {
      block.position(HEADER_BYTES + length).putLong(check(number, length)).putLong(0);
    }
    return block.slice(0, length + OVERHEAD);
  }

  /// The checked content of block `number`, which comes next in `stored`. Valid until the next
  /// call.
  ByteBuffer open(int number, InputStream stored) throws IOException {
    int length = stored.readNBytes(block.array(), 0, block.capacity()) - OVERHEAD;
    if (length < 0) {
      throw damaged(number, "is missing");
    }
    if ((block.getInt(0) & ~LAST) != MAGIC) {
      throw damaged(number, "has no known format");
    }
    if (isEncrypted()) {
      crypt(Cipher.DECRYPT_MODE, number, length + CHECK_BYTES);
    } else if (keys.isRequired()) {
      throw new IOException(
          object + " is not encrypted, and " + StoreSettings.ENCRYPTION_REQUIRED + " is set");
    } else if (block.getLong(HEADER_BYTES + length) != check(number, length)
        || block.getLong(HEADER_BYTES + length + Long.BYTES) != 0) {
      throw damaged(number, "fails its checksum");
    }
    return block.slice(HEADER_BYTES, length);
  }

  /// Whether the object ends with the block that was just opened.
  boolean isLast() {
    return (block.getInt(0) & LAST) != 0;
  }

  boolean isEncrypted() {
    return block.getInt(KEY_AT) != KeyRing.NO_KEY;
  }

  private long check(int number, int length) {
    crc.reset();
    crc.update(name);
    crc.update(block.array(), 0, HEADER_BYTES + length);
    return crc.getValue() << Integer.SIZE | number;
  }

  private void crypt(int mode, int number, int length) throws IOException {
    byte[] nonce =
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
            .putLong(block.getLong(SALT_AT))
            .putInt(number)
            .array();
    try {
      if (cipher == null) {
        key = keys.keyOf(object, block.getInt(KEY_AT));
        cipher = Cipher.getInstance("AES/GCM/NoPadding");
      }
      cipher.init(mode, key, new GCMParameterSpec(CHECK_BYTES * Byte.SIZE, nonce));
      cipher.updateAAD(block.array(), 0, HEADER_BYTES);
      cipher.doFinal(block.array(), HEADER_BYTES, length, block.array(), HEADER_BYTES);
    } catch (GeneralSecurityException e) {
      throw damaged(number, "fails in AES-GCM: " + e.getMessage());
    }
  }

  private IOException damaged(int number, String how) {
    return new DamagedObjectException(object + " is damaged: block " + number + " " + how);
  }
}
