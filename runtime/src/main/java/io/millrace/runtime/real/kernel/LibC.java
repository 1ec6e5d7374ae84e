package io.millrace.runtime.real.kernel;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/// The few system calls that Java lacks or wraps too dearly, on 64-bit Linux. None of them reports
/// an error code: callers repeat a failed call through NIO, which then throws with the reason.
///
/// Linking the calls takes some 50 ms of a start that is to take less than 500, and they pay only
/// under load. So it is done in the background once they have been wanted often enough; until
/// [#ready] callers do without them.
public final class LibC {

  private static final boolean SUPPORTED =
      System.getProperty("os.name").equals("Linux")
          && System.getProperty("sun.arch.data.model", "64").equals("64");

  private static final int WANTED_OFTEN = 256;

  public static final int O_RDONLY = 0;
  public static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;

  /// No space left on the volume.
  public static final int ENOSPC = 28;

  /// The user's quota is used up.
  public static final int EDQUOT = 122;

  private static final int MOST_TEXT_BYTES = 1024;

  /// The one that Java reads the system's messages in.
  private static final Charset NATIVE_CHARSET =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);

  private static final int PROT_READ = 1;
  private static final int MAP_SHARED = 1;

  /// Linux 6.5 and later, the same on every architecture.
  private static final long CACHESTAT = 451;

  private static final AtomicInteger wanted = new AtomicInteger();
  private static volatile boolean linked;
  private static volatile boolean lacksCachestat;

  private LibC() {}

  /// Whether this system has them, sooner or later.
  public static boolean supported() {
    return SUPPORTED;
  }

  /// Whether the calls below may be made now. Asking is what gets them linked.
  public static boolean ready() {
    if (!linked && SUPPORTED && wanted.incrementAndGet() == WANTED_OFTEN) {
      Thread.ofPlatform().name("link-libc").daemon().start(LibC::link);
    }
    return linked;
  }

  /// As [#ready], for who does not need them.
  static boolean isLinked() {
    return linked;
  }

  /// Links them at once. Only where [#supported].
  public static void link() {
    if (pageBytes() > 0) {
      linked = true;
    }
  }

  /// Opens an existing file. Returns the descriptor, or -1.
  public static int open(Path path, int mode) {
    try (Arena arena = Arena.ofConfined()) {
      return (int) Handles.OPEN.invokeExact(arena.allocateFrom(path.toString()), mode | O_CLOEXEC);
    } catch (Throwable e) {
      throw new LinkageError("open", e);
    }
  }

  /// Writes at a position. Returns the bytes written, or -1.
  public static long pwrite(int descriptor, long address, long length, long position) {
    try {
      return (long) Handles.PWRITE.invokeExact(descriptor, address, length, position);
    } catch (Throwable e) {
      throw new LinkageError("pwrite", e);
    }
  }

  /// Maps a file from its beginning for reading, also beyond its end. Returns the address, or -1.
  public static long map(int descriptor, long bytes) {
    try {
      return (long) Handles.MMAP.invokeExact(0L, bytes, PROT_READ, MAP_SHARED, descriptor, 0L);
    } catch (Throwable e) {
      throw new LinkageError("mmap", e);
    }
  }

  public static void unmap(long address, long bytes) {
    try {
      int ignored = (int) Handles.MUNMAP.invokeExact(address, bytes);
    } catch (Throwable e) {
      throw new LinkageError("munmap", e);
    }
  }

  /// Asks which pages of a mapping are in the page cache: one byte a page, its lowest bit set if
  /// so. Returns 0, or -1.
  public static int mincore(long address, long bytes, MemorySegment pages) {
    try {
      return (int) Handles.MINCORE.invokeExact(address, bytes, pages);
    } catch (Throwable e) {
      throw new LinkageError("mincore", e);
    }
  }

  /// How many pages of a file's range are in the page cache, without touching a page: 0.2 µs a MiB
  /// where `mincore` takes 18. Returns -1 where the kernel, or what guards it, does not tell.
  ///
  /// @param scratch 56 bytes of the caller for the call
  public static long cachedPages(
      int descriptor, long position, long length, MemorySegment scratch) {
    if (lacksCachestat) {
      return -1;
    }
    scratch.set(JAVA_LONG, 0, position);
    scratch.set(JAVA_LONG, 8, length);
    if (syscall(CACHESTAT, descriptor, scratch.address(), scratch.address() + 16) != 0) {
      lacksCachestat = true;
      return -1;
    }
    return scratch.get(JAVA_LONG, 16);
  }

  /// A call that the C library may have no name for. Its fourth argument is 0.
  static long syscall(long number, long first, long second, long third) {
    try {
      return (long) Handles.SYSCALL.invokeExact(number, first, second, third, 0L);
    } catch (Throwable e) {
      throw new LinkageError("syscall", e);
    }
  }

  /// Syncs the file system of a descriptor. Returns 0, or -1.
  public static int syncfs(int descriptor) {
    try {
      return (int) Handles.SYNCFS.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new LinkageError("syncfs", e);
    }
  }

  public static int pageBytes() {
    try {
      return (int) Handles.GETPAGESIZE.invokeExact();
    } catch (Throwable e) {
      throw new LinkageError("getpagesize", e);
    }
  }

  /// What the system says of an error, in the language of this process, as Java's exceptions do.
  @SuppressWarnings("restricted")
  public static String errorText(int number) {
    try {
      MemorySegment text = (MemorySegment) Handles.STRERROR.invokeExact(number);
      return text.reinterpret(MOST_TEXT_BYTES).getString(0, NATIVE_CHARSET);
    } catch (Throwable e) {
      throw new LinkageError("strerror", e);
    }
  }

  public static void close(int descriptor) {
    try {
      int ignored = (int) Handles.CLOSE.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new LinkageError("close", e);
    }
  }

  /// Bound on first use, so that other systems never try.
  private static final class Handles {
    static final MethodHandle OPEN =
        handle(
            "open",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    static final MethodHandle PWRITE =
        handle(
            "pwrite", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    static final MethodHandle CLOSE = handle("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    static final MethodHandle SYNCFS = handle("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    static final MethodHandle MMAP =
        handle(
            "mmap",
            FunctionDescriptor.of(
                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
    static final MethodHandle MUNMAP =
        handle("munmap", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG));
    static final MethodHandle MINCORE =
        handle("mincore", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, ADDRESS));
    static final MethodHandle SYSCALL =
        handle(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    static final MethodHandle STRERROR =
        handle("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));
    static final MethodHandle GETPAGESIZE = handle("getpagesize", FunctionDescriptor.of(JAVA_INT));

    @SuppressWarnings("restricted")
    private static MethodHandle handle(
        String name, FunctionDescriptor shape, Linker.Option... options) {
      Linker linker = Linker.nativeLinker();
      MemorySegment symbol = linker.defaultLookup().find(name).orElseThrow();
      return linker.downcallHandle(symbol, shape, options);
    }
  }
}
