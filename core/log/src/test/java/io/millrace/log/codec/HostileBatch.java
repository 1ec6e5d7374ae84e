package io.millrace.log.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// Batches that claim more than they hold, or hold more than they seem to. Header and checksum are
/// right, so that a broker takes them until it looks inside. Needs nothing but kafka-clients.
public enum HostileBatch {
  /// 12 bytes that claim 500 MiB, in snappy-java's frame.
  SNAPPY_FRAME_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      ByteBuffer frame = ByteBuffer.allocate(28);
      frame.put(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0}).putInt(1).putInt(1);
      return batch(CompressionType.SNAPPY, 1, frame.putInt(8).put(snappyClaim()).array());
    }
  },
  /// The same as a bare block.
  SNAPPY_BLOCK_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(CompressionType.SNAPPY, 1, snappyClaim());
    }
  },
  /// A frame whose first block claims 2 GB of compressed bytes.
  SNAPPY_FRAME_IS_CUT {
    @Override
    public byte[] with(CompressionType codec) {
      ByteBuffer frame = ByteBuffer.allocate(28);
      frame.put(new byte[] {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0}).putInt(1).putInt(1);
      return batch(
          CompressionType.SNAPPY, 1, frame.putInt(Integer.MAX_VALUE).put(snappyClaim()).array());
    }
  },
  /// A window of 3 TB, for nothing.
  ZSTD_WINDOW {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(CompressionType.ZSTD, 1, zstd(31 << 3 | 7, 1));
    }
  },
  /// A window of 128 MB that a value of 262 MB uses, in 8 kB.
  ZSTD_WINDOW_IN_USE {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(CompressionType.ZSTD, 1, zstd(17 << 3, 2_000));
    }
  },
  /// A value of 2 GB in 64 kB.
  ZSTD_BOMB {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(CompressionType.ZSTD, 1, zstd(7 << 3, 16_000));
    }
  },
  /// A block of 16 MB, where 4 MB are allowed.
  LZ4_BLOCK {
    @Override
    public byte[] with(CompressionType codec) {
      byte[] frame = compressed(CompressionType.LZ4, out -> write(out, new byte[100]));
      ByteBuffer.wrap(frame).putInt(7, Integer.reverseBytes(16 << 20));
      return batch(CompressionType.LZ4, 1, frame);
    }
  },
  /// A record that claims 1.9 GB.
  RECORD_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(codec, 1, compressed(codec, out -> writeVarint(out, 1_900_000_000)));
    }
  },
  /// A record whose value claims 1.9 GB.
  VALUE_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      return record(
          codec,
          out -> {
            writeVarint(out, 0);
            writeVarint(out, 1_900_000_000);
          });
    }
  },
  KEY_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      return record(codec, out -> writeVarint(out, 1_900_000_000));
    }
  },
  NEGATIVE_KEY {
    @Override
    public byte[] with(CompressionType codec) {
      return record(codec, out -> writeVarint(out, Integer.MIN_VALUE));
    }
  },
  NEGATIVE_LENGTH {
    @Override
    public byte[] with(CompressionType codec) {
      return batch(codec, 1, compressed(codec, out -> writeVarint(out, Integer.MIN_VALUE)));
    }
  },
  /// Millions of headers in a few bytes.
  HEADERS_CLAIM {
    @Override
    public byte[] with(CompressionType codec) {
      return record(
          codec,
          out -> {
            writeVarint(out, 0);
            writeVarint(out, 0);
            writeVarint(out, 100_000_000);
          });
    }
  },
  /// Two billion records in a few bytes.
  COUNT_CLAIMS {
    @Override
    public byte[] with(CompressionType codec) {
      byte[] batch = record(codec, out -> write(out, new byte[3]));
      ByteBuffer.wrap(batch).putInt(23, Integer.MAX_VALUE - 1).putInt(57, Integer.MAX_VALUE);
      return sealed(batch);
    }
  },
  /// A value of 400 MB of zeros: 13 kB of zstd, 400 kB of gzip, 1.6 MB of lz4.
  BOMB {
    @Override
    public byte[] with(CompressionType codec) {
      return zeros(codec, 400_000_000);
    }
  },
  /// The second half is missing.
  CUT {
    @Override
    public byte[] with(CompressionType codec) {
      byte[] whole = compressed(codec, out -> writeRecord(out, 0, 50_000));
      return batch(codec, 1, Arrays.copyOf(whole, whole.length / 2));
    }
  },
  /// What the codec of the header never made.
  NOISE {
    @Override
    public byte[] with(CompressionType codec) {
      byte[] noise = new byte[1_000];
      new Random(1).nextBytes(noise);
      return batch(codec, 1, noise);
    }
  };

  private static final int HEADER_BYTES = 61;
  private static final int CHECKSUM_FROM = 21;

  /// The batch, with base offset 0. Those that are about one codec have that one.
  public abstract byte[] with(CompressionType codec);

  /// A sound batch of one record with this many zeros as its value.
  public static byte[] zeros(CompressionType codec, int valueBytes) {
    return batch(codec, 1, compressed(codec, out -> writeRecord(out, 0, valueBytes)));
  }

  /// A batch around what may or may not be compressed records.
  public static byte[] batch(CompressionType codec, int count, byte[] records) {
    ByteBuffer batch = ByteBuffer.allocate(HEADER_BYTES + records.length);
    batch.putLong(0).putInt(batch.capacity() - 12).putInt(-1).put((byte) 2).putInt(0);
    batch.putShort((short) codec.id).putInt(count - 1).putLong(1_000).putLong(1_000);
    batch.putLong(-1).putShort((short) -1).putInt(-1).putInt(count).put(records);
    return sealed(batch.array());
  }

  /// The same with a checksum that fits.
  public static byte[] sealed(byte[] batch) {
    CRC32C crc = new CRC32C();
    crc.update(batch, CHECKSUM_FROM, batch.length - CHECKSUM_FROM);
    ByteBuffer.wrap(batch).putInt(17, (int) crc.getValue());
    return batch;
  }

  public static byte[] compressed(CompressionType codec, Consumer<OutputStream> records) {
    ByteBufferOutputStream bytes = new ByteBufferOutputStream(1 << 12);
    try (OutputStream out = Compression.of(codec).build().wrapForOutput(bytes, (byte) 2)) {
      records.accept(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    byte[] made = new byte[bytes.buffer().flip().remaining()];
    bytes.buffer().get(made);
    return made;
  }

  /// One record whose length is right and whose rest is not.
  private static byte[] record(CompressionType codec, Consumer<OutputStream> fromKeyLength) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    write(body, new byte[3]);
    fromKeyLength.accept(body);
    return batch(
        codec,
        1,
        compressed(
            codec,
            out -> {
              writeVarint(out, body.size());
              write(out, body.toByteArray());
            }));
  }

  /// A record with an empty key and so many zeros as its value.
  public static void writeRecord(OutputStream out, int offsetDelta, int valueBytes) {
    int size =
        2
            + ByteUtils.sizeOfVarint(offsetDelta)
            + 1
            + ByteUtils.sizeOfVarint(valueBytes)
            + valueBytes
            + 1;
    writeVarint(out, size);
    write(out, new byte[2]);
    writeVarint(out, offsetDelta);
    writeVarint(out, 0);
    writeVarint(out, valueBytes);
    byte[] zeros = new byte[1 << 17];
    for (int left = valueBytes; left > 0; left -= zeros.length) {
      write(out, left < zeros.length ? new byte[left] : zeros);
    }
    writeVarint(out, 0);
  }

  private static byte[] snappyClaim() {
    ByteBuffer block = ByteBuffer.allocate(8);
    ByteUtils.writeUnsignedVarint(500 << 20, block);
    return block.array();
  }

  /// A frame with one record, whose value is so many blocks of 128 KiB of zeros.
  private static byte[] zstd(int windowDescriptor, int blocks) {
    int value = blocks << 17;
    ByteBuffer prefix = ByteBuffer.allocate(20);
    // Lengths of one size, so that the record's is known.
    ByteUtils.writeVarint(4 + ByteUtils.sizeOfVarint(value) + value + 1, prefix);
    prefix.put(new byte[4]);
    ByteUtils.writeVarint(value, prefix);
    prefix.flip();
    ByteBuffer frame = ByteBuffer.allocate(40 + 4 * blocks).order(ByteOrder.LITTLE_ENDIAN);
    frame.putInt(0xfd2fb528).put((byte) 0).put((byte) windowDescriptor);
    block(frame, prefix.remaining(), 0, false).put(prefix);
    for (int i = 0; i < blocks; i++) {
      block(frame, 1 << 17, 1, false).put((byte) 0);
    }
    // No headers.
    block(frame, 1, 0, true).put((byte) 0);
    return Arrays.copyOf(frame.array(), frame.position());
  }

  private static ByteBuffer block(ByteBuffer frame, int size, int type, boolean last) {
    int header = size << 3 | type << 1 | (last ? 1 : 0);
    return frame.put((byte) header).put((byte) (header >> 8)).put((byte) (header >> 16));
  }

  private static void writeVarint(OutputStream out, int value) {
    ByteBuffer bytes = ByteBuffer.allocate(5);
    ByteUtils.writeVarint(value, bytes);
    write(out, Arrays.copyOf(bytes.array(), bytes.position()));
  }

  private static void write(OutputStream out, byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
