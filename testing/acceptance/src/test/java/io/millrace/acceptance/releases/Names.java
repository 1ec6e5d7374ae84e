package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.at;
import static io.millrace.acceptance.harness.Clients.get;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.Millrace;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/// The names that scripts, dashboards and configurations use: options of commands, metrics with
/// their labels, settings.
public final class Names {
  /// At the start of an option's own line: `-b, --bootstrap-server=HOST:PORT`, `--json`.
  private static final Pattern OPTION =
      Pattern.compile("(?m)^ {2,6}(-\\w)?(?:, )?(--[\\w-]+)?(?=[ =\\[]|$)");

  private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^  ([a-z][a-z-]+)  +\\S");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? \\S+$");
  private static final Pattern FAMILY = Pattern.compile("(?m)^# TYPE \\w+ \\w+$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

  /// Programs of their own, whose help a command only passes on.
  private static final List<String> PROGRAMS = List.of("bench", "sim");

  private Names() {}

  /// All commands, the ones below others too.
  public static List<String> commands() {
    List<String> commands = new ArrayList<>(PROGRAMS);
    List<String> asked = List.of("");
    while (!asked.isEmpty()) {
      commands.addAll(asked);
      List<String> below = new ArrayList<>();
      for (String command : asked) {
        String help = help(command);
        int list = help.indexOf("Commands:");
        Matcher subcommand = SUBCOMMAND.matcher(help).region(Math.max(0, list), help.length());
        while (list >= 0 && subcommand.find()) {
          if (!PROGRAMS.contains(subcommand.group(1))) {
            below.add((command + " " + subcommand.group(1)).strip());
          }
        }
      }
      asked = below;
    }
    return commands;
  }

  /// Lines `COMMAND OPTION` for every option in the `--help` of these commands.
  public static SortedSet<String> options(List<String> commands) {
    SortedSet<String> options = new TreeSet<>();
    commands.forEach(command -> addOptions(command, help(command), options));
    return options;
  }

  private static void addOptions(String command, String help, SortedSet<String> options) {
    Matcher option = OPTION.matcher(help);
    while (option.find()) {
      for (int name = 1; name <= option.groupCount(); name++) {
        if (option.group(name) != null) {
          options.add((command + " " + option.group(name)).strip());
        }
      }
    }
  }

  private static String help(String command) {
    String[] words = (command + " --help").strip().split(" ", -1);
    return PROGRAMS.contains(command)
        ? Millrace.command(words).run().expectSuccess().out()
        : Commands.run(List.of(words)).expectSuccess().out();
  }

  /// The types of all metrics, and lines `NAME LABEL…` of what a node exposes once it has been
  /// used.
  static SortedSet<String> metrics(LocalCluster node) throws IOException {
    try (Clients clients = new Clients(node.bootstrap())) {
      String topic = clients.topic("measured", 1);
      try (Producer<String, String> producer =
              clients.producer("transactional.id", topic, "compression.type", "zstd");
          Consumer<String, String> consumer = clients.consumer("group.id", topic)) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, "value"));
        producer.sendOffsetsToTransaction(Map.of(), consumer.groupMetadata());
        producer.commitTransaction();
        clients.readAll(topic, "group.id", topic);
      }
    }
    SortedSet<String> metrics = new TreeSet<>();
    int port = node.nodes().getFirst().path("metrics_port").asInt();
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      FAMILY.matcher(text).results().forEach(match -> metrics.add(match.group()));
      Matcher sample = SAMPLE.matcher(text);
      while (sample.find()) {
        StringBuilder name = new StringBuilder(sample.group(1));
        if (sample.group(2) != null) {
          LABEL
              .matcher(sample.group(2))
              .results()
              .forEach(at -> name.append(' ').append(at.group(1)));
        }
        metrics.add(name.toString());
      }
    }
    return metrics;
  }

  /// Lines `TYPE NAME` of all settings that a node describes.
  static SortedSet<String> settings(LocalCluster node) {
    SortedSet<String> settings = new TreeSet<>();
    try (Clients clients = new Clients(node.bootstrap())) {
      String topic = clients.topic("configured", 1);
      for (ConfigResource resource :
          List.of(
              new ConfigResource(ConfigResource.Type.BROKER, "1"),
              new ConfigResource(ConfigResource.Type.TOPIC, topic),
              new ConfigResource(ConfigResource.Type.GROUP, "any"))) {
        at(get(clients.admin().describeConfigs(List.of(resource)).all()), resource)
            .entries()
            .stream()
            .map(ConfigEntry::name)
            .forEach(name -> settings.add(resource.type() + " " + name));
      }
    }
    return settings;
  }
}
