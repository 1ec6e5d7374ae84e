package io.millrace.runtime.real.file;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Shares a limited number of descriptors among any number of [NioFile]s. Where one more is needed,
/// a file that was not used lately loses its own, and is opened again by its path when it is.
///
/// A monitor, taken to open, close, rename and delete. Reads and writes of an open file do not take
/// it.
final class Descriptors {

  /// Files beyond this number have no [RawFile], and are written a little slower. Each may keep a
  /// mapping, and a process may have only 65,530.
  private static final int MOST_OPEN_TWICE = 32_000;

  private final int twice;
  private volatile int most;
  private final Semaphore openTwice;
  private final OpenFiles openFiles = new OpenFiles(this::closeOneIdle);

  /// The first is looked at next.
  private final LinkedHashSet<Descriptor> open = new LinkedHashSet<>();

  /// All files by their absolute paths. What lies in one directory stands together.
  private final TreeMap<String, List<NioFile>> files = new TreeMap<>();

  /// @param share of the process' descriptors. More are open only while all of these are in use
  Descriptors(int share) {
    this.twice = Math.min(MOST_OPEN_TWICE, share / 4);
    this.most = share - twice;
    this.openTwice = new Semaphore(twice);
  }

  /// Changes the share, and closes the idle files beyond it.
  void resize(int share) {
    int newMost = Math.max(share - twice, share / 2);
    if (newMost != most) {
      most = newMost;
      retireBeyond(newMost).forEach(Descriptor::close);
    }
  }

  /// Every call of this disk that takes a descriptor passes through it.
  OpenFiles openFiles() {
    return openFiles;
  }

  private boolean closeOneIdle() {
    List<Descriptor> retired;
    synchronized (this) {
      retired = retireBeyond(open.size() - 1);
    }
    retired.forEach(Descriptor::close);
    return !retired.isEmpty();
  }

  /// Takes a channel that was just opened. The caller is the descriptor's first user.
  Descriptor add(FileChannel channel, @Nullable Object inode, boolean writable) {
    Descriptor added = new Descriptor(channel, new RawFile(inode, writable, openTwice));
    // Not under the monitor, which every loop may need.
    admit(added).forEach(Descriptor::close);
    return added;
  }

  /// @return those that have lost their place to it
  private synchronized List<Descriptor> admit(Descriptor added) {
    List<Descriptor> retired = retireBeyond(most - 1);
    open.add(added);
    return retired;
  }

  private synchronized List<Descriptor> retireBeyond(int count) {
    List<Descriptor> retired = new ArrayList<>();
    for (int looks = 2 * open.size(); looks > 0 && open.size() > count; looks--) {
      Descriptor oldest = open.removeFirst();
      if (oldest.retireIfIdle()) {
        retired.add(oldest);
      } else {
        open.add(oldest);
      }
    }
    return retired;
  }

  void close(Descriptor descriptor) {
    synchronized (this) {
      open.remove(descriptor);
    }
    // Not under the monitor: the last close of a deleted file frees its blocks.
    descriptor.close();
  }

  synchronized void register(NioFile file) {
    files.computeIfAbsent(key(file.path()), _ -> new ArrayList<>(1)).add(file);
  }

  synchronized void forget(NioFile file) {
    files.computeIfPresent(
        key(file.path()), (_, same) -> same.remove(file) && same.isEmpty() ? null : same);
  }

  /// A path is about to lead elsewhere: the files at it and below it must keep their descriptors.
  void pin(Path path) throws IOException {
    for (NioFile file : within(key(path))) {
      file.pin();
    }
  }

  private synchronized List<NioFile> within(String path) {
    List<NioFile> found = new ArrayList<>(files.getOrDefault(path, List.of()));
    files
        .subMap(path + File.separatorChar, path + (char) (File.separatorChar + 1))
        .values()
        .forEach(found::addAll);
    return found;
  }

  private static String key(Path path) {
    return path.toAbsolutePath().toString();
  }
}
