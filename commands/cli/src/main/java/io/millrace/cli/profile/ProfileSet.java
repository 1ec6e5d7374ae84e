package io.millrace.cli.profile;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace profile set`.
@Command(
    name = "set",
    mixinStandardHelpOptions = true,
    description = "Create or replace a profile.")
final class ProfileSet implements Callable<Integer> {
  private static final Pattern SERVERS = Pattern.compile("[^,\\s]+:\\d+(,[^,\\s]+:\\d+)*");

  private final Console console;

  @Parameters(paramLabel = "NAME", description = "The profile's name.")
  String name = "";

  @Option(
      names = {"-b", "--bootstrap-server"},
      required = true,
      paramLabel = "HOST:PORT,...",
      description = "Bootstrap servers.")
  String bootstrap = "";

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description = "A file of Kafka client properties, e.g. security.protocol.")
  @Nullable Path file;

  @Option(
      names = "-X",
      paramLabel = "KEY=VALUE",
      description = "A Kafka client property; overrides the file. Repeatable.")
  Map<String, String> properties = new LinkedHashMap<>();

  @Option(names = "--use", description = "Make it the default profile.")
  boolean use;

  ProfileSet(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (!SERVERS.matcher(bootstrap).matches()) {
      throw CommandFailure.usage(
          "--bootstrap-server " + bootstrap + " is not host:port", "for example: broker1:9092");
    }
    if (file != null && !Files.isReadable(file)) {
      throw CommandFailure.usage("cannot read " + file, "name a file of key=value lines");
    }
    Profiles profiles = Profiles.ofUser();
    profiles
        .byName()
        .put(
            name,
            new Profile(
                bootstrap,
                file == null ? "" : file.toAbsolutePath().normalize().toString(),
                properties));
    profiles.use(use ? name : profiles.current());
    console.line("profile " + name + " is " + bootstrap);
    if (!use && !profiles.current().equals(name)) {
      console.note(
          "Use it with --profile "
              + name
              + ", or make it the default: millrace profile use "
              + name);
    }
    return ExitCode.OK;
  }
}
