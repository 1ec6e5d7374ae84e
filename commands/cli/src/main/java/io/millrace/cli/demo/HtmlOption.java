package io.millrace.cli.demo;

import io.millrace.admin.plot.Page;
import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--html` option of the demos.
public final class HtmlOption {
  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Also write a self-contained HTML page with plots.")
  @Nullable Path file;

  /// Rejects an unwritable file before the demo starts.
  public void validate() {
    String refusal = file == null ? "" : Page.refusal(file);
    if (!refusal.isEmpty()) {
      throw CommandFailure.usage("--html " + file + ": " + refusal, "name another file");
    }
  }

  public void maybeWrite(Supplier<Page> page) {
    if (file != null) {
      try {
        page.get().write(file);
      } catch (IOException e) {
        throw CommandFailure.failed("cannot write " + file + ": " + e, "");
      }
    }
  }
}
