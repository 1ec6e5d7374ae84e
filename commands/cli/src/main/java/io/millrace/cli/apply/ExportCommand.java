package io.millrace.cli.apply;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.text.Counts;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.apply.Export;
import io.millrace.toolkit.input.TextInput;
import io.millrace.toolkit.manifest.ManifestWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace export`.
@Command(
    name = "export",
    description = {
      "Write the files of `millrace apply` for an existing cluster.",
      "They have the topics, users, ACLs, quotas, group settings and limits that you may see, and no passwords."
    })
public final class ExportCommand extends AdminCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "A folder without YAML files (default: standard output).")
  @Nullable Path folder;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Only the topics and groups whose names begin with it.")
  @Nullable String prefix;

  public ExportCommand(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    if (prefix != null && prefix.contains("*")) {
      throw CommandFailure.usage("--prefix takes no *", "for example: --prefix orders.");
    }
    if (folder != null && json.wanted()) {
      throw CommandFailure.usage("--json prints to standard output", "omit the folder");
    }
    String[] names = folder == null ? null : folder.toFile().list();
    if (names != null && Stream.of(names).anyMatch(it -> it.matches("[^.].*\\.ya?ml"))) {
      throw CommandFailure.usage(folder + " already has YAML files", "name another folder");
    }
  }

  @Override
  protected int run(Admin admin) {
    Export export =
        Export.read(new ManagementClient(admin, client.timeoutSeconds() * 1_000), prefix);
    try (var _ = Deadline.current().pause()) {
      var files = ManifestWriter.write(export.scope(), export.items());
      if (json.wanted()) {
        files.values().forEach(documents -> documents.forEach(console::json));
      } else if (folder == null) {
        files.values().forEach(documents -> console.out().print(ManifestWriter.yaml(documents)));
      } else {
        write(folder, files);
      }
    }
    export.omitted().forEach(it -> console.note("not exported: " + TerminalText.oneLine(it)));
    return ExitCode.OK;
  }

  private void write(Path into, Map<String, List<Map<String, Object>>> files) {
    try {
      Files.createDirectories(into);
      for (var file : files.entrySet()) {
        Path path = into.resolve(file.getKey());
        Files.writeString(
            path, ManifestWriter.yaml(file.getValue()), StandardOpenOption.CREATE_NEW);
        console.line(path + ": " + Counts.of(file.getValue().size(), "resource"));
      }
    } catch (IOException e) {
      throw CommandFailure.failed("cannot write to " + into + ": " + TextInput.reason(e), "");
    }
  }
}
