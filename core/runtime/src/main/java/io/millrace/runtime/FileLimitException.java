package io.millrace.runtime;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The process, or the whole system, may not open one more file.
public final class FileLimitException extends ShortageException {
  private static final long serialVersionUID = 1L;

  public FileLimitException(Path path, @Nullable Throwable cause) {
    super(
        "cannot open "
            + path
            + ": too many open files. Raise the limit of the process (ulimit -n, LimitNOFILE in the"
            + " systemd unit)",
        cause);
  }
}
