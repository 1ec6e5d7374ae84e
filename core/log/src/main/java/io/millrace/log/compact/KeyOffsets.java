package io.millrace.log.compact;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The offset at which each key was written last. Holds 128 bits of a key's SHA-256 in place of the
/// key: two keys that share them would be taken for one, which nobody can bring about.
///
/// An open hash table that grows as keys come, up to the memory that it may take: 24 bytes a place,
/// three quarters of the places at most. Not thread-safe.
final class KeyOffsets {

  private static final int WORDS = 3;
  private static final int PLACE_BYTES = WORDS * Long.BYTES;
  private static final int FIRST_PLACES = 1 << 8;
  private static final int DIGEST_BYTES = 32;

  private final MessageDigest digest;
  private final byte[] hash = new byte[DIGEST_BYTES];
  private final ByteBuffer hashWords = ByteBuffer.wrap(hash);
  private final KeyTables tables;
  private final long mostPlaces;

  /// Two words of hash and the offset plus one, so that 0 is an empty place.
  private long[] places = new long[FIRST_PLACES * WORDS];

  private int count;
  private long reservedBytes;

  KeyOffsets(KeyTables tables) {
    this.tables = tables;
    // While it grows there are two, the second one twice as large.
    long places = Math.max(FIRST_PLACES, tables.memoryBytes() / PLACE_BYTES * 2 / 3);
    mostPlaces = Math.min(Long.highestOneBit(places), 1L << 26);
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /// Notes a key; the highest offset counts.
  ///
  /// @param key from position to limit, which stay
  /// @return false where there is no room for another key
  boolean put(ByteBuffer key, long offset) {
    int place = placeOf(key);
    if (places[place + 2] == 0) {
      if (!hasRoom()) {
        return false;
      }
      place = placeOf(key);
      places[place] = hashWords.getLong(0);
      places[place + 1] = hashWords.getLong(Long.BYTES);
      count++;
    }
    places[place + 2] = Math.max(places[place + 2], offset + 1);
    return true;
  }

  /// -1 where the key is not known.
  long get(ByteBuffer key) {
    return places[placeOf(key) + 2] - 1;
  }

  int count() {
    return count;
  }

  /// Whether it holds half of the keys that it can grow to.
  boolean isHalfFull() {
    return count >= mostPlaces * 3 / 8;
  }

  /// Forgets all keys, and gives their memory back.
  void release() {
    tables.resize(reservedBytes, 0);
    reservedBytes = 0;
    tables.giveBack(places);
    places = new long[FIRST_PLACES * WORDS];
    count = 0;
  }

  /// Where the key is, or would be.
  private int placeOf(ByteBuffer key) {
    digest.update(key.duplicate());
    try {
      digest.digest(hash, 0, DIGEST_BYTES);
    } catch (DigestException e) {
      throw new IllegalStateException(e);
    }
    return find(places, hashWords.getLong(0), hashWords.getLong(Long.BYTES));
  }

  private static int find(long[] places, long high, long low) {
    int mask = places.length / WORDS - 1;
    int i = (int) low & mask;
    while (places[i * WORDS + 2] != 0
        && (places[i * WORDS] != high || places[i * WORDS + 1] != low)) {
      i = (i + 1) & mask;
    }
    return i * WORDS;
  }

  private boolean hasRoom() {
    int now = places.length / WORDS;
    if (count < now - now / 4) {
      return true;
    }
    long largerBytes = 2L * now * PLACE_BYTES;
    if (now >= mostPlaces || !tables.resize(reservedBytes, largerBytes)) {
      return false;
    }
    reservedBytes = largerBytes;
    long[] larger = tables.take(places.length * 2);
    for (int at = 0; at < places.length; at += WORDS) {
      if (places[at + 2] != 0) {
        int place = find(larger, places[at], places[at + 1]);
        System.arraycopy(places, at, larger, place, WORDS);
      }
    }
    tables.giveBack(places);
    places = larger;
    return true;
  }
}
