package com.example.commerce;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

/// Creates tables, topics, group settings and the index template. Can be repeated.
final class Setup {
  private static final int PARTITIONS = 3;

  private Setup() {}

  static void run(Config config) throws Exception {
    try (var database = new Database(config)) {
      database.update(resource("/schema.sql"));
      database.commit();
    }
    try (Admin active = Admin.create(config.section("kafka"));
        Admin standby = Admin.create(config.section("standby"))) {
      // The link creates the standby's copy. The standby computes its totals from the first event
      // on.
      createTopic(active, config.ownEvents(), Map.of("retention.ms", "-1"));
      if (config.isActiveActive()) {
        createTopic(active, Billing.invoicesOf(config.ownEvents()), Map.of());
      }
      for (Admin region : List.of(active, standby)) {
        createTopic(region, Totals.TOPIC, Map.of("cleanup.policy", "compact"));
        configureQueue(region, Notifier.GROUP, "none");
        configureQueue(region, Payments.GROUP, "key");
      }
    }
    new OpenSearch(config).post("/_index_template/commerce", resource("/index-template.json"));
  }

  private static void createTopic(Admin admin, String name, Map<String, String> settings)
      throws ExecutionException, InterruptedException {
    if (!admin.listTopics().names().get().contains(name)) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()).configs(settings)))
          .all()
          .get();
    }
  }

  /// For a share group, these are settings of the group, not of its consumers.
  private static void configureQueue(Admin admin, String group, String order)
      throws ExecutionException, InterruptedException {
    var changes =
        Stream.of(
                new ConfigEntry("share.auto.offset.reset", "earliest"),
                new ConfigEntry("share.isolation.level", "read_committed"),
                new ConfigEntry("share.order", order))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
        .all()
        .get();
  }

  private static String resource(String name) throws IOException {
    try (var in = Objects.requireNonNull(Setup.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
