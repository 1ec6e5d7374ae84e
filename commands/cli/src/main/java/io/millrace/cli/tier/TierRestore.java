package io.millrace.cli.tier;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.tier.OpenStore;
import io.millrace.toolkit.tier.RestoreTarget;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicIdPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace tier restore`.
@Command(
    name = "restore",
    description = {
      "Restore a lost cluster's topics from its store, with settings and offsets.",
      "The new cluster needs the same tier.store. It takes ownership and fences the former"
          + " owner, unless --drill is given."
    })
final class TierRestore extends RestoreCommand {
  @Parameters(paramLabel = "TOPIC", description = "Names or ids (default: all in the store).")
  List<String> topics = List.of();

  TierRestore(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    super.check();
    source.settings();
  }

  @Override
  protected int run(Admin admin) {
    try (OpenStore store = new OpenStore(source.settings())) {
      RestoreTarget.of(admin).checkBrokers(drill);
      Collection<List<TopicIdPartition>> stored = store.topics(topics);
      requireConsent(review(admin, store, stored));
      int status = restoreTopics(admin, store, stored);
      if (!execute && !json.wanted()) {
        console.note(
            "Nothing was restored. Add --execute to restore."
                + (drill ? "" : " Use --drill to test a restore beside a running cluster."));
      }
      return status;
    }
  }
}
