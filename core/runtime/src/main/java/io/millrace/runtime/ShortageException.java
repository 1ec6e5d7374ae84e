package io.millrace.runtime;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The machine has no more of something that others will give back: room on a volume, or open
/// files. What failed may succeed later, and the device is sound.
public abstract class ShortageException extends IOException {
  private static final long serialVersionUID = 1L;

  ShortageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
