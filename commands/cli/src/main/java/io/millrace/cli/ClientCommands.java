package io.millrace.cli;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.config.ConfigDescribe;
import io.millrace.cli.config.ConfigSet;
import io.millrace.cli.config.ConfigUnset;
import io.millrace.cli.group.GroupDelete;
import io.millrace.cli.group.GroupDeleteOffsets;
import io.millrace.cli.group.GroupDescribe;
import io.millrace.cli.group.GroupLag;
import io.millrace.cli.group.GroupList;
import io.millrace.cli.group.GroupResetOffsets;
import io.millrace.cli.group.GroupRetry;
import io.millrace.cli.topic.TopicAlter;
import io.millrace.cli.topic.TopicCreate;
import io.millrace.cli.topic.TopicDelete;
import io.millrace.cli.topic.TopicDescribe;
import io.millrace.cli.topic.TopicHot;
import io.millrace.cli.topic.TopicList;
import io.millrace.cli.topic.TopicSendBack;
import io.millrace.cli.topic.TopicTrim;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The commands that talk to a running cluster.
public final class ClientCommands {
  private ClientCommands() {}

  /// `millrace topic`.
  public static CommandLine topic(Console console) {
    return CommandGroup.of("topic", "Create, list, describe, grow, trim and delete topics.")
        .addSubcommand(new TopicCreate(console))
        .addSubcommand(new TopicList(console))
        .addSubcommand(new TopicDescribe(console))
        .addSubcommand(new TopicHot(console))
        .addSubcommand(new TopicAlter(console))
        .addSubcommand(new TopicTrim(console))
        .addSubcommand(new TopicSendBack(console))
        .addSubcommand(new TopicDelete(console));
  }

  /// `millrace group`.
  public static CommandLine group(Console console) {
    return CommandGroup.of("group", "List, describe, reset and delete groups, and show their lag.")
        .addSubcommand(new GroupList(console))
        .addSubcommand(new GroupDescribe(console))
        .addSubcommand(new GroupLag(console))
        .addSubcommand(new GroupResetOffsets(console))
        .addSubcommand(new GroupRetry(console))
        .addSubcommand(new GroupDeleteOffsets(console))
        .addSubcommand(new GroupDelete(console));
  }

  /// `millrace config`.
  public static CommandLine config(Console console) {
    return CommandGroup.of(
            "config", "Show and change the configuration of topics, brokers and groups.")
        .addSubcommand(new ConfigDescribe(console))
        .addSubcommand(new ConfigSet(console))
        .addSubcommand(new ConfigUnset(console));
  }
}
