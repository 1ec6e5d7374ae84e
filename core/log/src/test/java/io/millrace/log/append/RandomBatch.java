package io.millrace.log.append;

import io.millrace.log.codec.HostileBatch;
import io.millrace.log.config.LogConfig;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecord;

/// A topic's settings and a producer's batch, both derived from a seed.
final class RandomBatch {

  static final long NOW = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;

  /// What is wrong or unusual about the batch.
  enum Mutation {
    NONE,
    /// -1 is what Sarama wrote before 1.45.1.
    MAX_TIMESTAMP,
    RECORD_TIMESTAMP,
    NO_KEY,
    OFFSET_DELTAS,
    NULL_LENGTH,
    RECORD_COUNT,
    HEADER_BIT,
    RECORD_BYTES,
    COMPRESSED_BYTES,
    CHECKSUM
  }

  private final Random random;
  final ClientEncoding encoding;
  final Mutation mutation;
  final LogConfig config;
  final byte[] bytes;

  RandomBatch(long seed) throws IOException {
    // The first values of consecutive seeds are alike.
    random = new Random(new Random(seed).nextLong());
    encoding = pick(ClientEncoding.values());
    mutation = pick(Mutation.values());
    config = config();
    bytes = batch();
  }

  private LogConfig config() {
    String codec = pick(new String[] {"uncompressed", "gzip", "snappy", "lz4", "zstd"});
    return LogConfig.DEFAULTS
        .with("compression.type", oneIn(5) ? codec : "producer")
        .with("cleanup.policy", oneIn(3) ? "compact" : "delete")
        .with("message.timestamp.type", oneIn(5) ? "LogAppendTime" : "CreateTime")
        .with("message.timestamp.before.max.ms", oneIn(2) ? HOUR : Long.MAX_VALUE)
        .with("max.message.bytes", 16 << 20)
        // Always limited: Kafka allocates what a mutated record declares.
        .with("max.decompressed.message.bytes", oneIn(10) ? 100 + random.nextInt(9_000) : 4 << 20);
  }

  private byte[] batch() throws IOException {
    int count = 1 + random.nextInt(oneIn(10) ? 400 : 10);
    int odd = random.nextInt(count);
    var records = new ByteArrayOutputStream();
    long max = -1;
    for (int i = 0; i < count; i++) {
      long timestamp = i == 0 ? NOW : NOW - 5_000 + random.nextInt(10_000);
      if (i == odd && mutation == Mutation.RECORD_TIMESTAMP) {
        timestamp = pick(new Long[] {-1L, 0L, NOW * 1_000, NOW + HOUR, NOW - HOUR});
        timestamp += timestamp > 0 ? random.nextInt(3) - 1 : 0;
      }
      max = Math.max(max, timestamp);
      DefaultRecord.writeTo(
          new DataOutputStream(records),
          mutation == Mutation.OFFSET_DELTAS && i == odd ? i + 1 - 2 * random.nextInt(2) : i,
          timestamp - NOW,
          mutation == Mutation.NO_KEY && i == odd ? null : field(80),
          oneIn(8) ? null : field(i == odd && oneIn(40) ? 2 << 20 : oneIn(50) ? 10_000 : 200),
          oneIn(4)
              ? new Header[] {new RecordHeader("a", null), new RecordHeader("b", field(9).array())}
              : new Header[0]);
    }
    byte[] plain = mutatedIf(Mutation.RECORD_BYTES, records.toByteArray());
    if (mutation == Mutation.NULL_LENGTH) {
      // If the last record has neither value nor headers, its value length becomes -2.
      plain[plain.length - 2] |= 2;
    }
    byte[] encoded = mutatedIf(Mutation.COMPRESSED_BYTES, encoding.encode(plain, random));
    byte[] batch = HostileBatch.batch(encoding.codec, count, encoded);
    ByteBuffer header = ByteBuffer.wrap(batch).putLong(27, NOW).putLong(35, max);
    if (oneIn(2)) {
      header.putLong(43, 7).putShort(51, (short) 1).putInt(53, random.nextInt(1_000));
    }
    if (mutation == Mutation.MAX_TIMESTAMP || oneIn(5)) {
      header.putLong(35, pick(new Long[] {-1L, 0L, NOW, max - 1, max + 1, NOW * 1_000}));
    }
    if (mutation == Mutation.RECORD_COUNT) {
      int declared = count + 1 - 2 * random.nextInt(2);
      header.putInt(57, declared).putInt(23, oneIn(3) ? count - 1 : declared - 1);
    }
    if (mutation == Mutation.HEADER_BIT) {
      int at = oneIn(2) ? 22 : 23 + random.nextInt(38);
      // The base timestamp's sign would overflow Kafka's comparison with the clock.
      flipBit(batch, at == 27 ? 28 : at);
    }
    HostileBatch.sealed(batch);
    if (mutation == Mutation.CHECKSUM) {
      flipBit(batch, oneIn(2) ? 17 : 23 + random.nextInt(batch.length - 23));
    }
    return batch;
  }

  private void flipBit(byte[] bytes, int at) {
    bytes[at] ^= (byte) (1 << random.nextInt(8));
  }

  private byte[] mutatedIf(Mutation wanted, byte[] valid) {
    if (mutation != wanted) {
      return valid;
    }
    // Headers and trailers have most of the structure.
    int edge = random.nextInt(Math.min(valid.length, 24));
    int at = pick(new Integer[] {edge, valid.length - 1 - edge, random.nextInt(valid.length)});
    switch (random.nextInt(5)) {
      case 0 -> {
        return Arrays.copyOf(valid, at);
      }
      case 1 -> {
        return ClientEncoding.concat(valid, field(12).array());
      }
      case 2 -> valid[at] = (byte) random.nextInt(256);
      default -> flipBit(valid, at);
    }
    return valid;
  }

  /// Zeros, or random bytes.
  private ByteBuffer field(int maxBytes) {
    byte[] field = new byte[random.nextInt(maxBytes)];
    if (field.length < 10_000 && oneIn(2)) {
      random.nextBytes(field);
    }
    return ByteBuffer.wrap(field);
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private <T> T pick(T[] values) {
    return values[random.nextInt(values.length)];
  }
}
