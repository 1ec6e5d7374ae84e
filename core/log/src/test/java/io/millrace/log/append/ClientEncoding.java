package io.millrace.log.append;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import io.millrace.log.codec.HostileBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.record.internal.CompressionType;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

/// The ways in which client libraries frame compressed records, written with Java's codecs.
enum ClientEncoding {
  NONE(CompressionType.NONE),
  JAVA_GZIP(CompressionType.GZIP),
  JAVA_SNAPPY(CompressionType.SNAPPY),
  JAVA_LZ4(CompressionType.LZ4),
  JAVA_ZSTD(CompressionType.ZSTD),
  /// One member with a sync flush, as Go's writers in Sarama and franz-go may make.
  GZIP_FLUSHED(CompressionType.GZIP),
  GZIP_MEMBERS(CompressionType.GZIP),
  GZIP_WITH_FILE_NAME(CompressionType.GZIP),
  /// One block without a frame: franz-go, kafkajs.
  SNAPPY_RAW(CompressionType.SNAPPY),
  /// snappy-java's frame with other block sizes: kafka-python.
  SNAPPY_XERIAL(CompressionType.SNAPPY),
  SNAPPY_XERIAL_TWICE(CompressionType.SNAPPY),
  /// The reference format with any block size, checksums and content size: librdkafka, Sarama,
  /// franz-go, kafka-python.
  LZ4_FRAME(CompressionType.LZ4),
  /// The reference library's default, which Kafka does not read.
  LZ4_LINKED_BLOCKS(CompressionType.LZ4),
  LZ4_TWO_FRAMES(CompressionType.LZ4),
  /// With the content size, and perhaps a checksum: kafka-python, Sarama, franz-go.
  ZSTD_SINGLE_CALL(CompressionType.ZSTD),
  /// Without the content size, and with a window of 1 KiB to 256 MiB.
  ZSTD_STREAM(CompressionType.ZSTD),
  ZSTD_FRAMES(CompressionType.ZSTD),
  ZSTD_AFTER_SKIPPABLE_FRAME(CompressionType.ZSTD);

  private static final byte[] SKIPPABLE_FRAME = {0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 7};

  final CompressionType codec;

  ClientEncoding(CompressionType codec) {
    this.codec = codec;
  }

  byte[] encode(byte[] records, Random random) throws IOException {
    int split = random.nextInt(records.length + 1);
    byte[] head = Arrays.copyOf(records, split);
    byte[] tail = Arrays.copyOfRange(records, split, records.length);
    var out = new ByteArrayOutputStream();
    return switch (this) {
      case NONE, JAVA_GZIP, JAVA_SNAPPY, JAVA_LZ4, JAVA_ZSTD -> java(records);
      case GZIP_FLUSHED -> write(out, new GZIPOutputStream(out, true), head, tail);
      case GZIP_MEMBERS, SNAPPY_XERIAL_TWICE, LZ4_TWO_FRAMES, ZSTD_FRAMES ->
          concat(java(head), java(tail));
      case GZIP_WITH_FILE_NAME -> {
        byte[] plain = java(records);
        plain[3] = 0x08;
        yield concat(
            Arrays.copyOf(plain, 10),
            new byte[] {'a', 0},
            Arrays.copyOfRange(plain, 10, plain.length));
      }
      case SNAPPY_RAW -> Snappy.compress(records);
      case SNAPPY_XERIAL ->
          write(out, new SnappyOutputStream(out, 1024 << random.nextInt(8)), head, tail);
      case LZ4_FRAME -> write(out, lz4(out, records.length, random), records);
      case LZ4_LINKED_BLOCKS -> {
        byte[] frame = java(records);
        frame[4] &= ~0x20;
        frame[6] = (byte) (XXHashFactory.safeInstance().hash32().hash(frame, 4, 2, 0) >> 8);
        yield frame;
      }
      case ZSTD_SINGLE_CALL -> {
        try (var zstd = new ZstdCompressCtx()) {
          yield zstd.setChecksum(random.nextBoolean()).compress(records);
        }
      }
      case ZSTD_STREAM -> {
        byte[] frame =
            write(out, new ZstdOutputStreamNoFinalizer(out, 1).setWindowLog(10), head, tail);
        // A frame may declare a larger window than it uses.
        frame[5] += (byte) (records.length == 0 ? 0 : random.nextInt(19) << 3);
        yield frame;
      }
      case ZSTD_AFTER_SKIPPABLE_FRAME -> concat(SKIPPABLE_FRAME, java(records));
    };
  }

  private byte[] java(byte[] records) {
    return HostileBatch.compressed(
        codec,
        out -> {
          try {
            out.write(records);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static OutputStream lz4(OutputStream out, int size, Random random) throws IOException {
    List<FLG.Bits> flags = new ArrayList<>(List.of(FLG.Bits.BLOCK_INDEPENDENCE));
    for (FLG.Bits flag :
        List.of(FLG.Bits.BLOCK_CHECKSUM, FLG.Bits.CONTENT_CHECKSUM, FLG.Bits.CONTENT_SIZE)) {
      if (random.nextBoolean()) {
        flags.add(flag);
      }
    }
    BLOCKSIZE blockSize = BLOCKSIZE.values()[random.nextInt(BLOCKSIZE.values().length)];
    return new LZ4FrameOutputStream(out, blockSize, size, flags.toArray(FLG.Bits[]::new));
  }

  private static byte[] write(ByteArrayOutputStream out, OutputStream codec, byte[]... parts)
      throws IOException {
    try (codec) {
      for (byte[] part : parts) {
        codec.write(part);
        codec.flush();
      }
    }
    return out.toByteArray();
  }

  static byte[] concat(byte[]... parts) {
    var out = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
