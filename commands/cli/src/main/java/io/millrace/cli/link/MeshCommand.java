package io.millrace.cli.link;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkStatus;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The base of the commands that connect to every region of a mesh.
@Command(mixinStandardHelpOptions = true)
abstract class MeshCommand implements Callable<Integer> {
  /// @param links those of meshes, by name
  record Region(String name, LinkClient client, Map<String, LinkStatus> links) {}

  final Console console;

  /// The regions that have responded.
  final List<Region> regions = new ArrayList<>();

  final Map<String, CommandFailure> failures = new LinkedHashMap<>();
  private final Queue<Admin> clients = new ConcurrentLinkedQueue<>();

  @Parameters(
      arity = "2..*",
      paramLabel = "REGION",
      description = "The name of a region's profile, and of its remote in the other regions.")
  List<String> names = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for each response (default: 15).")
  int timeoutSeconds = 15;

  @Mixin JsonOption json = new JsonOption();

  MeshCommand(Console console) {
    this.console = console;
  }

  abstract int run();

  @Override
  public final Integer call() throws InterruptedException {
    if (Set.copyOf(names).size() < names.size()
        || !names.stream().allMatch(name -> name.matches("(?!__)[\\w-]{1,100}"))) {
      throw CommandFailure.usage(
          "invalid regions", "give distinct names of letters, digits, _ or -");
    }
    Logging.forCommand(console.err());
    List<Callable<Region>> reads = new ArrayList<>();
    for (String name : names) {
      var options = ClientOptions.ofProfile(name, timeoutSeconds);
      reads.add(() -> read(name, options));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results = threads.invokeAll(reads).iterator();
      for (String name : names) {
        try {
          regions.add(results.next().get());
        } catch (ExecutionException e) {
          failures.put(
              name, Failures.of("region " + name, Objects.requireNonNullElse(e.getCause(), e)));
        }
      }
      return run();
    } finally {
      clients.forEach(admin -> admin.close(Duration.ZERO));
    }
  }

  private Region read(String name, ClientOptions options) {
    Admin admin = DeadlineAdmin.create(options.connect());
    clients.add(admin);
    var client = new LinkClient(new ManagementClient(admin, timeoutSeconds * 1_000));
    Map<String, LinkStatus> links = new TreeMap<>();
    client.status(null).stream()
        .filter(it -> !it.link().regions().isEmpty())
        .forEach(it -> links.put(it.link().name(), it));
    return new Region(name, client, links);
  }

  final Stream<LinkStatus> links() {
    return regions.stream().flatMap(region -> region.links.values().stream());
  }

  /// The responding regions that accept writes to `HOME.*`. A home region has no link before its
  /// first switch.
  final List<String> owners(String home) {
    return regions.stream()
        .filter(region ->
            region.links.get(home) instanceof LinkStatus link
                ? link.state().acceptsWrites()
                : region.name.equals(home))
        .map(Region::name)
        .toList();
  }

  final void print(String line) {
    console.line(TerminalText.oneLine(line));
  }
}
