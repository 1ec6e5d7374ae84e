package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.controller.RestoredUsers;

/// Creates items with Kafka's requests, so that the usual validation and policies apply. The
/// controller gets these requests one at a time, and each waits for syncs. So items share them.
record ItemWriter(BackupHost host) {
  /// A tenth of the controller's limit, unless one topic has more.
  private static final int PARTITIONS_PER_REQUEST = 1_000;

  CompletableFuture<?> write(BackupContents items) {
    var offsets = new OffsetWriter(host);
    var revocations = items.revocations().stream().map(it -> it.table().put(it.id(), it.subject()));
    var limits = items.limits().stream().map(it -> it.put(host.image().get()));
    return host.rows()
        .write(Stream.concat(revocations, limits).toList())
        .thenCompose(_ -> all(items.users(), this::createUser))
        .thenCompose(_ -> unlessEmpty(items.acls(), this::createAcls))
        .thenCompose(_ -> unlessEmpty(items.quotas(), this::setQuotas))
        .thenCompose(_ -> unlessEmpty(settings(items, true), this::configure))
        .thenCompose(_ -> all(batches(items.topics()), topics -> createTopics(topics, false)))
        .thenCompose(_ -> all(items.topics(), this::awaitVisible))
        .thenCompose(_ -> unlessEmpty(settings(items, false), this::configure))
        .thenCompose(_ -> offsets.write(items.offsets()));
  }

  private static <T> CompletableFuture<Void> all(
      Collection<T> items, Function<T, CompletableFuture<?>> call) {
    return CompletableFuture.allOf(items.stream().map(call).toArray(CompletableFuture<?>[]::new));
  }

  private static <T> CompletableFuture<Void> unlessEmpty(
      List<T> items, Function<List<T>, CompletableFuture<Void>> call) {
    return items.isEmpty() ? completedFuture(null) : call.apply(items);
  }

  private static <K, T> Map<K, List<T>> group(List<T> items, Function<T, K> key) {
    return items.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }

  private static List<BackupItem.Setting> settings(BackupContents items, boolean brokerDefaults) {
    return items.settings().stream().filter(it -> it.isBrokerDefault() == brokerDefaults).toList();
  }

  private static List<List<BackupItem.Topic>> batches(List<BackupItem.Topic> topics) {
    List<List<BackupItem.Topic>> batches = new ArrayList<>();
    long free = 0;
    for (BackupItem.Topic topic : topics) {
      if (batches.isEmpty() || topic.partitions() > free) {
        batches.add(new ArrayList<>());
        free = PARTITIONS_PER_REQUEST;
      }
      batches.getLast().add(topic);
      free -= topic.partitions();
    }
    return batches;
  }

  private CompletableFuture<?> awaitVisible(BackupItem.Topic topic) {
    return host.retry(() ->
        host.partition(new TopicPartition(topic.name(), 0)) == null
            ? CompletableFuture.failedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION.exception())
            : completedFuture(topic));
  }

  private CompletableFuture<?> createUser(BackupItem.User user) {
    return host.send(
            RestoredUsers.request(host.secrets().credential(user).orElseThrow()),
            AlterUserScramCredentialsResponseData.class)
        .thenAccept(response -> {
          if (response.results().isEmpty()) {
            throw new InvalidRequestException(
                "The controller did not restore "
                    + user.describe()
                    + ". It must run this release, and allow brokers ALTER on the cluster.");
          }
          response
              .results()
              .forEach(it -> check(user.describe(), it.errorCode(), it.errorMessage()));
        });
  }

  private CompletableFuture<Void> createAcls(List<BackupItem.Acl> acls) {
    var request = new CreateAclsRequestData();
    for (BackupItem.Acl acl : acls) {
      request
          .creations()
          .add(
              new CreateAclsRequestData.AclCreation()
                  .setPrincipal(acl.principal())
                  .setHost(acl.host())
                  .setPermissionType(acl.permission().code())
                  .setOperation(acl.operation().code())
                  .setResourceType(acl.resourceType().code())
                  .setResourcePatternType(acl.patternType().code())
                  .setResourceName(acl.resource()));
    }
    return host.send(request, CreateAclsResponseData.class)
        .thenAccept(response -> {
          for (int i = 0; i < acls.size(); i++) {
            var result = response.results().get(i);
            check(acls.get(i).describe(), result.errorCode(), result.errorMessage());
          }
        });
  }

  /// A request must name each entity once.
  private CompletableFuture<Void> setQuotas(List<BackupItem.Quota> quotas) {
    var request = new AlterClientQuotasRequestData();
    group(quotas, BackupItem.Quota::entity)
        .forEach((entity, values) -> {
          var entry = new EntryData();
          for (BackupItem.Quota.Entity it : entity) {
            entry.entity().add(new EntityData().setEntityType(it.type()).setEntityName(it.name()));
          }
          values.forEach(it -> entry.ops().add(new OpData().setKey(it.key()).setValue(it.value())));
          request.entries().add(entry);
        });
    return host.send(request, AlterClientQuotasResponseData.class)
        .thenAccept(response -> {
          for (var result : response.entries()) {
            var entity =
                result.entity().stream()
                    .map(it -> new BackupItem.Quota.Entity(it.entityType(), it.entityName()));
            check("quotas of " + entity.toList(), result.errorCode(), result.errorMessage());
          }
        });
  }

  /// The settings of one resource are validated together.
  private CompletableFuture<Void> configure(List<BackupItem.Setting> settings) {
    var byResource = group(settings, it -> new ConfigResource(it.type(), it.resource()));
    var request = new IncrementalAlterConfigsRequestData();
    byResource.forEach((id, values) -> {
      var resource =
          new AlterConfigsResource().setResourceType(id.type().id()).setResourceName(id.name());
      for (BackupItem.Setting it : values) {
        String value = host.secrets().value(it).orElseThrow();
        resource.configs().add(new AlterableConfig().setName(it.key()).setValue(value));
      }
      request.resources().add(resource);
    });
    return host.send(request, IncrementalAlterConfigsResponseData.class)
        .thenAccept(response -> {
          for (var it : response.responses()) {
            var id =
                new ConfigResource(ConfigResource.Type.forId(it.resourceType()), it.resourceName());
            String subject = byResource.getOrDefault(id, settings).getFirst().describe();
            check(subject, it.errorCode(), it.errorMessage());
          }
        });
  }

  CompletableFuture<Void> createTopics(List<BackupItem.Topic> topics, boolean validateOnly) {
    var request =
        new CreateTopicsRequestData()
            .setTimeoutMs(BackupHost.TIMEOUT_MS)
            .setValidateOnly(validateOnly);
    for (BackupItem.Topic topic : topics) {
      var creatable =
          new CreatableTopic()
              .setName(topic.name())
              .setNumPartitions(topic.partitions())
              .setReplicationFactor((short) Math.clamp(topic.replicas(), 0, Short.MAX_VALUE));
      topic
          .settings()
          .forEach((key, value) ->
              creatable.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
      request.topics().add(creatable);
    }
    return host.send(request, CreateTopicsResponseData.class)
        .thenAccept(response -> {
          for (BackupItem.Topic topic : topics) {
            var result = response.topics().find(topic.name());
            check(topic.describe(), result.errorCode(), result.errorMessage());
          }
        });
  }
}
