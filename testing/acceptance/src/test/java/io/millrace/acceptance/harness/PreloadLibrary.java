package io.millrace.acceptance.harness;

import java.nio.file.Path;

/// Compiles libraries for `LD_PRELOAD`.
public final class PreloadLibrary {
  /// Makes a directory slow, hanging or full.
  public static final String FAULTY_DISK =
      "../benchmark/src/main/resources/io/millrace/benchmark/broker/faulty-disk.c";

  private PreloadLibrary() {}

  /// Returns the path of the library, in this directory.
  ///
  /// @param source a C file, relative to this module
  public static String compile(String source, Path directory) {
    Path file = Suite.basedir().resolve(source);
    String library = directory.resolve(file.getFileName() + ".so").toString();
    Program.ofSystem("cc", "gcc", "-O", "-shared", "-fPIC", "-o", library, file.toString())
        .run()
        .expectSuccess();
    return library;
  }
}
