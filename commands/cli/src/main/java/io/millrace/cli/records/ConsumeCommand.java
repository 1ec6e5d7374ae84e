package io.millrace.cli.records;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.records.OffsetRange.Mark;
import io.millrace.cli.records.text.Escapes;
import io.millrace.cli.records.text.JsonPrinter;
import io.millrace.cli.records.text.RecordOutput;
import io.millrace.cli.records.text.RecordPrinter;
import io.millrace.cli.records.text.Template;
import io.millrace.cli.records.text.TemplatePrinter;
import io.millrace.metadata.config.ShellBackoff;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace consume`: records of topics to standard output.
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    description = {
      "Print records, one per line, until Ctrl-C or a given limit.",
      "With --group, resumes at the committed offsets and commits the printed records."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace consume orders                                  new records",
      "  millrace consume orders refunds                          of two topics",
      "  millrace consume --pattern '(eu|us)\\.orders' --json      of all matching topics",
      "  millrace consume orders -o -5 -e                         the last 5 of each partition",
      "  millrace consume orders -o @2026-12-21T10:00 --until 11:00",
      "  millrace consume orders -o -1h --key 4711                one key, of the last hour",
      "  millrace consume orders --from-beginning -e --grep '(?i)refund'",
      "  millrace consume orders --from-beginning -e --query 'country=DE and amount>100'",
      "  millrace consume orders -f '%%T{iso} %%p %%o %%k %%v\\n'     time, partition, offset, key, value",
      "  millrace consume orders --from-beginning -e --json       a dump for `produce -i dump`"
    })
public final class ConsumeCommand implements Callable<Integer> {
  /// A rebalance waits for the session of a killed member, which lasts 45 s by default.
  private static final Duration JOIN_ALLOWANCE = Duration.ofSeconds(45);

  /// A new share group gets its assignment with a later heartbeat.
  private static final Duration SHARE_JOIN_ALLOWANCE = Duration.ofSeconds(10);

  private static final long CLOSE_TIMEOUT_MS = 5_000;

  /// Each job is a member, and a share group has 200 by default.
  private static final int MAX_PARALLEL = 200;

  private final Console console;

  @Parameters(
      arity = "0..*",
      split = ",",
      hideParamSyntax = true,
      paramLabel = "[TOPIC...]",
      description = "The topics.")
  List<String> topics = List.of();

  @Option(
      names = {"--pattern", "--include"},
      paramLabel = "REGEX",
      description =
          "Instead of TOPIC: all topics whose whole name matches, except those that begin with __."
              + " A topic that appears later is read from its beginning.")
  @Nullable String regex;

  @Option(
      names = {"-g", "--group"},
      paramLabel = "ID",
      description = "Consume as a member of this group (default: no group).")
  @Nullable String group;

  @Option(
      names = "--group-protocol",
      paramLabel = "NAME",
      description = "consumer (KIP-848) or classic (default: classic).")
  @Nullable String groupProtocol;

  @Option(
      names = "--share-group",
      paramLabel = "ID",
      description = "Consume as a member of this share group, and accept the printed records.")
  @Nullable String shareGroup;

  @Option(
      names = "--exec",
      paramLabel = "CMD",
      description =
          "With --share-group, run this shell command for each record, with the record"
              + " as its input. Exit status 0 accepts the record, and any other releases it"
              + " for a later attempt.")
  @Nullable String exec;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "With --exec, run up to N commands at a time (default: 1).")
  int parallel = 1;

  @Option(
      names = "--prefetch",
      paramLabel = "N",
      description =
          "With --exec, lock and acknowledge up to N records together (default: 1). This is"
              + " faster for short jobs, but an interruption repeats all N.")
  int prefetch = 1;

  @Mixin Extent extent = new Extent();
  @Mixin Selection selection = new Selection();

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      description =
          "The output format: %%t topic, %%p partition, %%o offset, %%k key, %%v value, %%h"
              + " headers, %%T time in ms, %%K and %%V lengths; %%k{hex}, %%v{base64}, %%T{iso}.")
  @Nullable String format;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "TEXT",
      description = "Print key and TEXT before each value. \\t is a tab.")
  @Nullable String keySeparator;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Print TEXT for a key or value that is null (default: nothing).")
  String nullText = "";

  @Option(
      names = "--isolation-level",
      paramLabel = "LEVEL",
      description =
          "read_committed (default), or read_uncommitted, which also prints the records of open"
              + " and aborted transactions.")
  @Nullable String isolationLevel;

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  private @Nullable Pattern pattern;
  private @Nullable Template template;
  private Map<String, Object> connection = Map.of();
  private boolean groupStartsAtEnd;

  public ConsumeCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    requireOptions();
    Logging.forCommand(console.err());
    var closed = new CountDownLatch(1);
    if (shareGroup != null) {
      return consumeShared(shareGroup, closed);
    }
    try (var out = new ConsumeOutput(console, group != null);
        var warnings = ClientWarnings.listen(client.bootstrap());
        var consumer =
            new KafkaConsumer<>(
                config(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      return consume(consumer, warnings, out, closed);
    } catch (WakeupException _) {
      return ExitCode.OK;
    } catch (KafkaException e) {
      throw Failures.of("topic " + topicNames(), e);
    } finally {
      console.flush();
      closed.countDown();
    }
  }

  private int consume(
      KafkaConsumer<byte[], byte[]> consumer,
      ClientWarnings warnings,
      ConsumeOutput out,
      CountDownLatch closed)
      throws IOException {
    Thread onSignal = wakeOnSignal(consumer::wakeup, closed);
    RecordPrinter printer = printer(RecordOutput.of(console, out, nullText));
    var run =
        new ConsumeRun(console, consumer, warnings, extent, new Subscription(topics, pattern));
    var commits = new GroupCommits(console, consumer, out, groupStartsAtEnd);
    Deadline deadline = Deadline.current();
    deadline.renew();
    deadline.explain(() -> timedOut(warnings, group != null && !commits.hasJoined()));
    try {
      if (group == null) {
        run.assign();
      } else {
        run.subscribe(commits, client.hasTimeout() ? Duration.ZERO : JOIN_ALLOWANCE);
      }
      long printed = run.print(printer, selection, out);
      commits.finish();
      if (!out.isBroken(0)) {
        OpenTransactions.note(console, connection, run.stoppedAtEnd());
      }
      Runtime.getRuntime().removeShutdownHook(onSignal);
      return end(printed);
    } catch (WakeupException _) {
      commits.finish();
      return ExitCode.OK;
    } catch (TimeoutException e) {
      throw warnings.failure("topic " + topicNames(), e);
    } finally {
      // Closing commits nothing more, and an unresponsive broker must not delay it.
      commits.onPartitionsLost(consumer.assignment());
      // An expired deadline has interrupted this thread, which closing would log as an error.
      var _ = Thread.interrupted();
      long leftMs = deadline.remaining().map(Duration::toMillis).orElse(CLOSE_TIMEOUT_MS);
      consumer.close(
          CloseOptions.timeout(Duration.ofMillis(Math.clamp(leftMs, 0, CLOSE_TIMEOUT_MS))));
    }
  }

  private int consumeShared(String id, CountDownLatch closed) throws IOException {
    try (var out = new ConsumeOutput(console, true);
        var warnings = ClientWarnings.listen(client.bootstrap())) {
      var workers =
          new ShareWorkers(console, shareConfig(id), topics, extent, out, jobHandler(out));
      Deadline.current().explain(() -> timedOut(warnings, false));
      Deadline.current().extend(client.hasTimeout() ? Duration.ZERO : SHARE_JOIN_ALLOWANCE);
      Thread onSignal = wakeOnSignal(workers::stop, closed);
      long printed = workers.run(parallel, prefetch);
      Runtime.getRuntime().removeShutdownHook(onSignal);
      return end(printed);
    } catch (WakeupException _) {
      return ExitCode.OK;
    } catch (KafkaException e) {
      if (UnreadableBatches.mayHaveCaused(e)
          && UnreadableBatches.search(client.connect(), id, topics)
              instanceof CommandFailure found) {
        throw found;
      }
      throw Failures.of("share group " + id, e);
    } finally {
      console.flush();
      closed.countDown();
    }
  }

  private Map<String, Object> shareConfig(String id) {
    Map<String, Object> config = client.connect();
    config.put("group.id", id);
    if (exec != null) {
      config.remove("max.poll.records");
      config.replace("client.id", "millrace-cli", ShellBackoff.CLIENT_ID);
    }
    return config;
  }

  private JobHandler jobHandler(ConsumeOutput out) {
    return exec == null
        ? new JobHandler.Print(console, out, printer(RecordOutput.of(console, out, nullText)))
        : new JobHandler.Exec(
            console, exec, input -> printer(new RecordOutput(input, false, nullText)));
  }

  private void requireShareOptions() {
    if (group != null || groupProtocol != null || selection.filters()) {
      throw CommandFailure.usage(
          "--share-group excludes --group, --group-protocol, --key, --grep and --query", "");
    }
    if (extent.isChosen() || extent.fromBeginning || isolationLevel != null) {
      throw CommandFailure.usage(
          "a share group's start and isolation level are settings of the group",
          "for example: millrace config set group ID share.auto.offset.reset=earliest");
    }
    if (extent.exitAtEnd || extent.until != null) {
      throw CommandFailure.usage(
          "--share-group excludes --exit-at-end and --until",
          "use --idle-timeout or --max-messages");
    }
  }

  private CommandFailure timedOut(ClientWarnings warnings, boolean joining) {
    String step = joining ? "joining group " + group : "reading " + topicNames();
    ClientWarnings.Warning cause = warnings.latest();
    return cause == null
        ? new CommandFailure(
            ExitCode.UNREACHABLE,
            "timed out " + step,
            "check the cluster with millrace health, or raise --timeout")
        : new CommandFailure(
            cause.exitCode(),
            "timed out " + step + ": " + cause.text(),
            cause.remedy(),
            new TimeoutException());
  }

  private String topicNames() {
    return pattern == null ? String.join(",", topics) : pattern.pattern();
  }

  private void requireOptions() {
    pattern = Selection.compile("--pattern", regex);
    if (topics.isEmpty() == (pattern == null)) {
      throw CommandFailure.usage("give either TOPIC or --pattern", "see millrace consume --help");
    }
    if (pattern != null && (shareGroup != null || !extent.partitions.isEmpty())) {
      throw CommandFailure.usage(
          "--pattern excludes --share-group and --partition", "name the topics");
    }
    if (exec != null && (shareGroup == null || exec.isBlank())) {
      throw CommandFailure.usage("--exec needs a command and --share-group", "");
    }
    if (parallel < 1 || parallel > MAX_PARALLEL || (parallel > 1 && exec == null)) {
      throw CommandFailure.usage(
          "--parallel needs --exec, and a number from 1 to " + MAX_PARALLEL, "");
    }
    if (prefetch < 1 || (prefetch > 1 && exec == null)) {
      throw CommandFailure.usage("--prefetch needs --exec, and a number of at least 1", "");
    }
    if (shareGroup != null) {
      requireShareOptions();
    }
    if (group != null && extent.isChosen()) {
      throw CommandFailure.usage(
          "--group excludes --partition and --offset", "move a group by `group reset-offsets`");
    }
    if (format != null && (json.wanted() || keySeparator != null)) {
      throw CommandFailure.usage("--format excludes --json and --key-separator", "");
    }
    extent.resolve(ZonedDateTime.now());
    selection.resolve();
    template = format == null ? null : Template.parse(format);
    keySeparator = keySeparator == null ? null : Escapes.replace("--key-separator", keySeparator);
  }

  private RecordPrinter printer(RecordOutput out) {
    if (template != null) {
      return new TemplatePrinter(template, out);
    }
    return json.wanted() ? new JsonPrinter(out) : RecordPrinter.plain(out, keySeparator);
  }

  private int end(long printed) {
    console.flush();
    console.note(String.format(Locale.ROOT, "%,d records", printed));
    extent.requireEnough(printed);
    return ExitCode.OK;
  }

  private Map<String, Object> config() {
    connection = client.connect();
    Map<String, Object> config = new HashMap<>(connection);
    groupStartsAtEnd =
        extent.from() instanceof Mark.BeforeEnd && !config.containsKey("auto.offset.reset");
    // The start is set explicitly. If retention overtakes a position, the remaining records follow.
    config.putIfAbsent("auto.offset.reset", "earliest");
    config.putIfAbsent("isolation.level", "read_committed");
    if (isolationLevel != null) {
      config.put("isolation.level", isolationLevel);
    }
    config.putIfAbsent("allow.auto.create.topics", "false");
    config.putIfAbsent("fetch.max.wait.ms", 200);
    // What is committed is what was printed, see GroupCommits.
    config.put("enable.auto.commit", "false");
    if (group != null) {
      config.put("group.id", group);
      // The brokers take a commit of `millrace-cli` before it has joined for a reset.
      config.replace("client.id", "millrace-cli", "millrace-consume");
      if (groupProtocol != null) {
        config.put("group.protocol", groupProtocol.toLowerCase(Locale.ROOT));
      }
    }
    return config;
  }

  /// On SIGINT or SIGTERM the consumer leaves its group before the process ends.
  private static Thread wakeOnSignal(Runnable wakeUp, CountDownLatch closed) {
    var thread =
        new Thread(
            () -> {
              wakeUp.run();
              try {
                closed.await(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            },
            "on-signal");
    Runtime.getRuntime().addShutdownHook(thread);
    return thread;
  }
}
