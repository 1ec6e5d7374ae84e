package io.millrace.clients;

/// Where the Java client puts a key: 32-bit MurmurHash2 of its bytes, without the sign, modulo the
/// number of partitions. Written out, because the client's own class is not for others.
final class KeyHash {
  private static final int SEED = 0x9747b28c;
  private static final int M = 0x5bd1e995;

  private KeyHash() {}

  static int partition(byte[] key, int partitions) {
    return (murmur2(key) & 0x7fffffff) % partitions;
  }

  private static int murmur2(byte[] data) {
    int h = SEED ^ data.length;
    int whole = data.length & ~3;
    for (int i = 0; i < whole; i += 4) {
      int k = (data[i] & 0xff) | (data[i + 1] & 0xff) << 8 | (data[i + 2] & 0xff) << 16;
      k = (k | (data[i + 3] & 0xff) << 24) * M;
      k = (k ^ k >>> 24) * M;
      h = h * M ^ k;
    }
    if (whole < data.length) {
      for (int i = data.length - 1; i >= whole; i--) {
        h ^= (data[i] & 0xff) << 8 * (i - whole);
      }
      h *= M;
    }
    h = (h ^ h >>> 13) * M;
    return h ^ h >>> 15;
  }
}
