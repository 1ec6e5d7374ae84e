package io.millrace.cli.link;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.toolkit.Console;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace link create`.
@Command(
    name = "create",
    description = {
      "Mirror topics of a remote cluster into this one, with the same offsets.",
      "The plan checks the connection and the permissions. In patterns, * matches any text."
    })
final class LinkCreate extends LinkChange<LinkSpec> {
  @Option(
      names = "--remote",
      paramLabel = "NAME",
      description =
          "The source, as named in the broker settings link.remote.NAME.* (default: LINK).")
  @Nullable String remote;

  @Option(
      names = "--topics",
      split = ",",
      paramLabel = "PATTERN",
      description = "Topics to mirror (default: all, except __*).")
  List<String> topics = List.of();

  @Option(
      names = "--exclude-topics",
      split = ",",
      paramLabel = "PATTERN",
      description = "Topics to leave out.")
  List<String> excludedTopics = List.of();

  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "PATTERN",
      description = "Groups whose offsets are copied (default: all).")
  List<String> groups = List.of();

  @Option(
      names = "--exclude-groups",
      split = ",",
      paramLabel = "PATTERN",
      description = "Groups to leave out.")
  List<String> excludedGroups = List.of();

  @Option(
      names = "--exclude-settings",
      split = ",",
      paramLabel = "PATTERN",
      description = "Topic settings that are not copied.")
  List<String> excludedSettings = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Prepended to the names of mirror topics.")
  @Nullable String prefix;

  @Option(names = "--acls", description = "Also copy ACLs.")
  @Nullable Boolean acls;

  @Option(names = "--quotas", description = "Also copy client quotas.")
  @Nullable Boolean quotas;

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "N",
      description = "Of mirror topics (default: the source's, at most the number of brokers).")
  @Nullable Integer replicationFactor;

  @Option(
      names = "--witness",
      paramLabel = "NAME",
      description =
          "The remote of a third cluster. With it, a lease lets only one cluster accept writes.")
  @Nullable String witness;

  @Option(
      names = "--lease-ms",
      paramLabel = "MS",
      description = "The duration of that lease (default: 15000).")
  @Nullable Integer leaseMs;

  LinkCreate(Console console) {
    super(console, LinkOperations.CREATE);
  }

  @Override
  LinkSpec request() {
    return new LinkSpec(
        name,
        Objects.requireNonNullElse(remote, name),
        topics,
        excludedTopics,
        groups,
        excludedGroups,
        excludedSettings,
        prefix,
        acls,
        quotas,
        replicationFactor,
        witness,
        leaseMs,
        List.of(),
        List.of());
  }
}
