package io.millrace.cli.tier;

import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.tiering.backup.BackupSecrets;
import io.millrace.tiering.backup.BackupSettings;
import io.millrace.tiering.store.objects.SecretCipher;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.tier.OpenStore;
import io.millrace.toolkit.tier.StoredTopic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace backup verify`.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Check a backup, its credentials, and the remote segments of its tiered topics.",
      "Needs no cluster and changes nothing. Exits with 1 if anything is missing or damaged."
    })
final class BackupVerify implements Callable<Integer> {
  private final Console console;
  private final List<String> problems = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();

  @Mixin BackupSource input = new BackupSource();
  @Mixin StoreOptions source = new StoreOptions();
  @Mixin AcceptOption accept = new AcceptOption();
  @Mixin JsonOption json = new JsonOption();

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The keys of the credentials (default: those of the configuration).")
  @Nullable Path keyFile;

  @Option(names = "--quick", description = "Compare only the names and sizes of segments.")
  boolean quick;

  BackupVerify(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Logging.forCommand(console.err());
    input.check(source);
    try (OpenStore store = source.namesStore() ? new OpenStore(source.settings()) : null) {
      Backup backup = input.read(store, List::getLast);
      if (backup.offsetsMissing()) {
        problems.add("the group offsets are missing");
      }
      if (!backup.review().unaccepted(accept.names()).isEmpty()) {
        problems.add("users or secret settings are missing; --accept loses-access allows that");
      }
      checkCredentials(backup.contents());
      checkTopics(
          store, backup.contents().topics().stream().filter(BackupItem.Topic::isTiered).toList());
      report(backup, store == null ? List.of() : OpenStore.await(store.backups().ids()));
    }
    return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void checkCredentials(BackupContents contents) {
    Map<String, String> properties = source.properties();
    if (keyFile != null) {
      properties.put(BackupSettings.KEY_FILE, keyFile.toString());
    }
    SecretCipher cipher =
        Failures.call(
            "the key file", () -> BackupSettings.of(properties, LocalFiles.disk()).cipher());
    List<BackupItem> unreadable = new BackupSecrets(cipher).unreadable(contents);
    if (cipher.hasKey()) {
      unreadable.forEach(
          item -> problems.add(item.describe() + " cannot be decrypted with these keys"));
    } else if (!unreadable.isEmpty()) {
      unchecked.add("the credentials; give --key-file");
    }
  }

  private void checkTopics(@Nullable OpenStore store, List<BackupItem.Topic> tiered) {
    if (tiered.isEmpty()) {
      return;
    }
    if (store == null) {
      unchecked.add("the remote segments; give --store or -c");
      return;
    }
    Map<String, List<TopicIdPartition>> stored = new HashMap<>();
    store.allTopics().forEach(topic -> stored.put(topic.getFirst().topicId().toString(), topic));
    for (BackupItem.Topic topic : tiered) {
      List<TopicIdPartition> found = stored.get(topic.id());
      problems.addAll(
          found == null
              ? List.of(describeMissing(store, topic))
              : StoredTopic.read(store, found, !quick).problems());
    }
  }

  private static String describeMissing(OpenStore store, BackupItem.Topic topic) {
    return store.deletedIds(topic.id()).isEmpty()
        ? topic.describe() + " is not in the store: it was deleted, or has lost all its objects"
        : "%s was deleted after the backup, and is still in the store: millrace tier restore %s brings it back"
            .formatted(topic.describe(), topic.id());
  }

  private void report(Backup backup, List<String> stored) {
    if (json.wanted()) {
      Map<String, Object> result = BackupOutput.json(backup);
      result.putAll(
          Json.object("problems", problems, "unchecked", unchecked, "stored_backups", stored));
      console.json(result);
      return;
    }
    stored.forEach(id -> console.line("stored: " + TerminalText.oneLine(id)));
    BackupOutput.print(console, backup);
    unchecked.forEach(part -> console.line("  not checked: " + part));
    problems.forEach(problem -> console.line("  problem: " + TerminalText.oneLine(problem)));
    console.line(!problems.isEmpty() ? "DAMAGED" : unchecked.isEmpty() ? "ok" : "checksum ok");
  }
}
