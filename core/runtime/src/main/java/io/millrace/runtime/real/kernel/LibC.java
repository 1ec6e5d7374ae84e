package io.millrace.runtime.real.kernel;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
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
  public static final int O_RDWR = 2;

  /// Reads leave the time of access alone. Only the file's owner may ask for that.
  public static final int O_NOATIME = 0x40000;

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

  /// `SYNC_FILE_RANGE_WAIT_BEFORE`, `_WRITE` and `_WAIT_AFTER`.
  private static final int WRITE_AND_WAIT = 7;

  /// `SYNC_FILE_RANGE_WRITE`.
  private static final int WRITE_ONLY = 2;

  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_WRLCK = 1;
  private static final int F_UNLCK = 2;

  private static final int SIOCOUTQ = 0x5411;

  /// A signal that processes ignore.
  private static final int SIGURG = 23;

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
    if (!linked && pageBytes() > 0) {
      linked = true;
    }
  }

  /// Opens an existing file. Returns the descriptor, or -1.
  public static int open(Path path, int mode) {
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(path.toString()).address();
      return (int) call(Functions.OPEN, name, mode | O_CLOEXEC, 0, 0, 0, 0);
    }
  }

  /// Reads at a position. Returns the bytes read, or -1.
  public static long pread(int descriptor, long address, long length, long position) {
    return call(Functions.PREAD, descriptor, address, length, position, 0, 0);
  }

  /// Writes at a position. Returns the bytes written, or -1.
  public static long pwrite(int descriptor, long address, long length, long position) {
    return call(Functions.PWRITE, descriptor, address, length, position, 0, 0);
  }

  /// Maps a file from its beginning for reading, also beyond its end. Returns the address, or -1.
  public static long map(int descriptor, long bytes) {
    return call(Functions.MMAP, 0, bytes, PROT_READ, MAP_SHARED, descriptor, 0);
  }

  public static void unmap(long address, long bytes) {
    call(Functions.MUNMAP, address, bytes, 0, 0, 0, 0);
  }

  /// Asks which pages of a mapping are in the page cache: one byte a page, its lowest bit set if
  /// so. Returns 0, or -1.
  ///
  /// @param pages native memory that the caller keeps alive
  public static int mincore(long address, long bytes, MemorySegment pages) {
    return (int) call(Functions.MINCORE, address, bytes, pages.address(), 0, 0, 0);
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

  /// The bytes of a TCP socket that its peer has not acknowledged, or -1.
  public static int queuedSendBytes(int descriptor) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(ValueLayout.JAVA_INT);
      return (int) call(Functions.IOCTL, descriptor, SIOCOUTQ, bytes.address(), 0, 0, 0) == 0
          ? bytes.get(ValueLayout.JAVA_INT, 0)
          : -1;
    }
  }

  /// A call that the C library may have no name for. Its fourth argument is 0.
  static long syscall(long number, long first, long second, long third) {
    return call(Functions.SYSCALL, number, first, second, third, 0, 0);
  }

  /// Syncs the file system of a descriptor. Returns 0, or -1.
  public static int syncfs(int descriptor) {
    return (int) call(Functions.SYNCFS, descriptor, 0, 0, 0, 0, 0);
  }

  /// Hands the dirty pages of a range to the device and waits for that, which makes nothing
  /// durable. Returns 0, or -1.
  public static int writeBack(int descriptor, long position, long length) {
    return (int)
        call(Functions.SYNC_FILE_RANGE, descriptor, position, length, WRITE_AND_WAIT, 0, 0);
  }

  /// The same without the wait. A later call tells of errors.
  public static void beginWriteBack(int descriptor, long position, long length) {
    call(Functions.SYNC_FILE_RANGE, descriptor, position, length, WRITE_ONLY, 0, 0);
  }

  /// Returns 0, or -1.
  public static int fdatasync(int descriptor) {
    return (int) call(Functions.FDATASYNC, descriptor, 0, 0, 0, 0, 0);
  }

  /// Returns 0, or -1.
  public static int ftruncate(int descriptor, long size) {
    return (int) call(Functions.FTRUNCATE, descriptor, size, 0, 0, 0, 0);
  }

  /// Whether no process has the file open or mapped otherwise; false where that cannot be told.
  /// Linux grants a lease for writing only then.
  public static boolean isOnlyDescriptor(int descriptor) {
    // Whoever opens the file during the lease would end this process with SIGIO.
    return fcntl(descriptor, F_SETSIG, SIGURG)
        && fcntl(descriptor, F_SETLEASE, F_WRLCK)
        && fcntl(descriptor, F_SETLEASE, F_UNLCK);
  }

  private static boolean fcntl(int descriptor, int command, int argument) {
    return (int) call(Functions.FCNTL, descriptor, command, argument, 0, 0, 0) == 0;
  }

  /// Waits up to `timeoutMs` for the last reader of a pipe to close it; returns whether it has.
  public static boolean awaitBrokenPipe(int descriptor, int timeoutMs) {
    try (Arena arena = Arena.ofConfined()) {
      // A struct pollfd that requests no event: errors are always reported.
      MemorySegment request = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor, 0);
      return (int) call(Functions.POLL, request.address(), 1, timeoutMs, 0, 0, 0) > 0;
    }
  }

  public static int pageBytes() {
    return (int) call(Functions.GETPAGESIZE, 0, 0, 0, 0, 0, 0);
  }

  /// What the system says of an error, in the language of this process, as Java's exceptions do.
  @SuppressWarnings("restricted")
  public static String errorText(int number) {
    MemorySegment text = MemorySegment.ofAddress(call(Functions.STRERROR, number, 0, 0, 0, 0, 0));
    return text.reinterpret(MOST_TEXT_BYTES).getString(0, NATIVE_CHARSET);
  }

  public static void close(int descriptor) {
    call(Functions.CLOSE, descriptor, 0, 0, 0, 0, 0);
  }

  /// All functions here take and give integers or addresses, which 64-bit Linux passes in
  /// registers. A function ignores the registers that it has no parameter for, so one stub serves
  /// them all. A stub for each made the JVM generate a hundred classes while clients were served.
  ///
  /// @return to be cast where the function gives an `int`: the upper half is undefined then
  private static long call(MemorySegment function, long a, long b, long c, long d, long e, long f) {
    try {
      return (long) Functions.STUB.invokeExact(function, a, b, c, d, e, f);
    } catch (Throwable thrown) {
      throw new LinkageError("a call of the C library has failed", thrown);
    }
  }

  /// Bound on first use, so that other systems never try.
  private static final class Functions {
    /// Variadic, as `open` and `syscall` are.
    @SuppressWarnings("restricted")
    static final MethodHandle STUB =
        Linker.nativeLinker()
            .downcallHandle(
                FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.firstVariadicArg(1));

    static final MemorySegment OPEN = find("open");
    static final MemorySegment PREAD = find("pread");
    static final MemorySegment PWRITE = find("pwrite");
    static final MemorySegment CLOSE = find("close");
    static final MemorySegment SYNCFS = find("syncfs");
    static final MemorySegment SYNC_FILE_RANGE = find("sync_file_range");
    static final MemorySegment FDATASYNC = find("fdatasync");
    static final MemorySegment FTRUNCATE = find("ftruncate");
    static final MemorySegment FCNTL = find("fcntl");
    static final MemorySegment IOCTL = find("ioctl");
    static final MemorySegment POLL = find("poll");
    static final MemorySegment MMAP = find("mmap");
    static final MemorySegment MUNMAP = find("munmap");
    static final MemorySegment MINCORE = find("mincore");
    static final MemorySegment SYSCALL = find("syscall");
    static final MemorySegment STRERROR = find("strerror");
    static final MemorySegment GETPAGESIZE = find("getpagesize");

    private static MemorySegment find(String name) {
      return Linker.nativeLinker().defaultLookup().findOrThrow(name);
    }
  }
}
