package io.millrace.acceptance.year;

import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The commands of a section of the manual, with the test's names in place of the page's. The
/// folder and the profile `prod` are those of the primary.
final class Runbook {
  /// A line of a code block without its comment, or code in the text.
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)^ *(?:until )?millrace ([^\\s;]+(?: [^\\s;]+)*)|`(?:millrace )?([^`\n]+)`");

  private static final int ODDS_OF_INTERRUPTION = Integer.getInteger("year.interruptions", 3);

  /// The process that is killed during a command.
  enum Victim {
    NONE,
    COMMAND,
    NODE
  }

  private final Site site;
  private final String section;
  private final Map<String, String> names = new HashMap<>();

  /// @param section a key of [#sections]
  Runbook(Site site, String section) {
    this.site = site;
    this.section = section;
  }

  /// The text below each heading of the pages for operators, by keys such as
  /// `operate/recovery.md#Replace a disk`.
  static Map<String, String> sections() {
    Path docs = Suite.basedir().resolve("../../docs").normalize();
    Map<String, String> sections = new TreeMap<>();
    for (Path page :
        Stream.of("start", "operate", "secure")
            .flatMap(it -> Suite.walk(docs.resolve(it)))
            .filter(it -> it.toString().endsWith(".md"))
            .toList()) {
      try {
        String key = "";
        boolean code = false;
        for (String line : Files.readAllLines(page)) {
          code ^= line.strip().startsWith("```");
          if (!code && line.startsWith("#")) {
            key = docs.relativize(page) + "#" + line.replaceFirst("#+ ", "");
          }
          sections.merge(key, line + "\n", String::concat);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return sections;
  }

  /// Replaces a word, or a part of one between punctuation, in later commands.
  Runbook with(String printed, Object actual) {
    names.put(printed, actual.toString());
    return this;
  }

  /// The words of the first printed command that begins with `start`, followed by the options.
  List<String> command(String start, String... options) {
    String printed =
        COMMAND
            .matcher(Clients.at(sections(), section))
            .results()
            .map(it -> Objects.requireNonNullElse(it.group(1), it.group(2)))
            .filter(it -> it.startsWith(start))
            .findFirst()
            .orElseThrow(() -> new AssertionError(section + " has no command " + start));
    List<String> words = new ArrayList<>();
    for (String word : printed.replace("'", "").split(" ")) {
      if (word.equals("prod")) {
        words.add(words.getLast().equals("--dir") ? "" + site.primary.folder : site.primary.name);
      } else {
        words.add(rename(word));
      }
    }
    words.addAll(List.of(options));
    return words;
  }

  private String rename(String word) {
    if (names.isEmpty()) {
      return word;
    }
    String any = names.keySet().stream().map(Pattern::quote).collect(joining("|"));
    return Pattern.compile("(?<!\\w)(" + any + ")(?!\\w)")
        .matcher(word)
        .replaceAll(it -> Matcher.quoteReplacement(names.get(it.group())));
  }

  /// Runs a [#command] that must succeed, by default against the primary, and returns its output.
  String run(String start, String... options) {
    return attempt(start, options).expectSuccess().out();
  }

  Program.Ended attempt(String start, String... options) {
    return site.primary.attempt(command(start, options));
  }

  /// As [#run], for a command that contacts no cluster.
  String runOffline(String start, String... options) {
    return site.run(command(start, options), "").expectSuccess().out();
  }

  /// As [#run], possibly after an [interrupted][#maybeInterrupt] attempt.
  void runRepeatable(String start, String... options) {
    if (maybeInterrupt(start, options) == Victim.NODE) {
      Wait.until("the repetition succeeds", () -> attempt(start, options).exitCode() == 0);
    } else {
      run(start, options);
    }
  }

  /// One time in three, starts a command as a process. Once it has printed its plan, either the
  /// command is killed, or a node is killed and restarted.
  Victim maybeInterrupt(String start, String... options) {
    if (site.random.nextInt(ODDS_OF_INTERRUPTION) > 0) {
      return Victim.NONE;
    }
    Victim victim = site.pick(List.of(Victim.COMMAND, Victim.NODE));
    Host host = site.pick(site.hosts().filter(Host::isRunning).toList());
    List<String> words = site.primary.addressed(command(start, options));
    site.log("millrace %s", String.join(" ", words));
    try (var process = site.process(Version.CURRENT, words).start()) {
      Await.until(
          "the plan is printed",
          Wait.PATIENCE,
          () -> !process.isAlive() || !process.out().isEmpty(),
          printed -> printed);
      if (victim == Victim.COMMAND) {
        site.log("  %s", process.isAlive() ? "gets SIGKILL" : "has ended before its SIGKILL");
      } else {
        host.kill();
        host.start().awaitReady();
        Program.Ended ended = process.awaitEnd(Wait.PATIENCE);
        site.log("  the command exits with %s %s", ended.exitCode(), ended.err().strip());
        if (start.startsWith("trash")) {
          // The runbook requires all brokers.
          site.primary.awaitHealthy();
        }
      }
    }
    return victim;
  }
}
