package io.millrace.runtime.real.file;

import io.millrace.runtime.Volume;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A volume behind `syncfs`. Its descriptor stays open as long as the process lives, so that it is
/// told of every later error, whoever else has heard of it.
final class LinuxVolume implements Volume {

  /// `syncfs` waits for everybody's data, so it pays only for many files.
  private static final int MIN_FILES = 256;

  /// Others, such as FUSE, may return without having synced anything.
  private static final Set<String> TRUSTED = Set.of("ext4", "xfs", "btrfs");

  /// Null for a file system that is not trusted.
  private static final Map<Object, @Nullable LinuxVolume> BY_DEVICE = new HashMap<>();

  private final Object device;
  private final int descriptor;
  private boolean failed;

  private LinuxVolume(Object device, int descriptor) {
    this.device = device;
    this.descriptor = descriptor;
  }

  /// As [io.millrace.runtime.Disk#volumeToSync].
  static synchronized @Nullable Volume of(Path directory, int files) throws IOException {
    if (files < MIN_FILES
        || !LibC.supported()
        || !reportsErrors(System.getProperty("os.version"))) {
      return null;
    }
    Object device = device(directory);
    if (!BY_DEVICE.containsKey(device)) {
      if (!isTrusted(directory)) {
        BY_DEVICE.put(device, null);
      } else {
        int descriptor = LibC.open(directory, LibC.O_RDONLY);
        if (descriptor >= 0) {
          BY_DEVICE.put(device, new LinuxVolume(device, descriptor));
        }
      }
    }
    return BY_DEVICE.get(device);
  }

  /// Before Linux 5.17, `syncfs` may succeed although the device has failed.
  static boolean reportsErrors(String kernel) {
    Matcher version = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})").matcher(kernel);
    return version.lookingAt()
        && 1000 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2)) >= 5_017;
  }

  private static boolean isTrusted(Path directory) {
    try {
      return TRUSTED.contains(Files.getFileStore(directory).type());
    } catch (IOException e) {
      return false; // A container may hide its mounts.
    }
  }

  private static Object device(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev");
  }

  @Override
  public boolean holds(Path folder) {
    try {
      return device.equals(device(folder));
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public synchronized boolean sync() {
    failed = failed || LibC.syncfs(descriptor) != 0;
    return !failed;
  }
}
