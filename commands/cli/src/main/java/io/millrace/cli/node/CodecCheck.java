package io.millrace.cli.node;

import io.millrace.runtime.Faults;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Says which codecs cannot be used here because their native library cannot be loaded. The others
/// go on.
final class CodecCheck {

  private static final Logger LOG = LoggerFactory.getLogger(CodecCheck.class);

  /// Clients that have waited for the start come first.
  private static final long DELAY_NANOS = 500_000_000;

  private CodecCheck() {}

  /// Loads the libraries beside a node that serves already: its start waits for none of them.
  static void begin() {
    Thread.ofPlatform()
        .name("codecs")
        .daemon()
        .priority(Thread.MIN_PRIORITY)
        .start(() -> {
          LockSupport.parkNanos(DELAY_NANOS);
          if (!loadAsFiles()) {
            List.of(CompressionType.ZSTD, CompressionType.SNAPPY).forEach(CodecCheck::use);
          }
        });
  }

  /// Whether the libraries load from where the launcher has them. Using a codec would tell as much,
  /// but opens every jar: 0.1 s of CPU, and memory that stays.
  @SuppressWarnings("restricted")
  private static boolean loadAsFiles() {
    String zstd = System.getProperty("ZstdNativePath");
    String snappyFolder = System.getProperty("org.xerial.snappy.lib.path");
    if (zstd == null || snappyFolder == null) {
      return false;
    }
    try {
      System.load(zstd);
      System.load(Path.of(snappyFolder, System.mapLibraryName("snappyjava")).toString());
      return true;
    } catch (UnsatisfiedLinkError _) {
      return false;
    }
  }

  private static void use(CompressionType codec) {
    try (OutputStream out =
        Compression.of(codec).build().wrapForOutput(new ByteBufferOutputStream(64), (byte) 2)) {
      out.write(0);
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn(
          "{} cannot be used: its native library does not load ({}). Keep lib/native of the"
              + " distribution where files may be executed (mounted without noexec).",
          codec.name,
          rootOf(e));
    }
  }

  private static String rootOf(Throwable thrown) {
    Throwable root = Faults.rootCause(thrown);
    return String.valueOf(root.getMessage()).lines().findFirst().orElse(root.toString());
  }
}
