package io.millrace.tiering.backup;

import static io.millrace.tiering.backup.BackupHost.check;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.recovery.BackupContents;
import io.millrace.admin.recovery.BackupItem;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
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

/// Creates items with Kafka's requests, so that the usual validation and policies apply.
record ItemWriter(BackupHost host) {
  CompletableFuture<?> write(BackupContents items) {
    var offsets = new OffsetWriter(host);
    var revocations = items.revocations().stream().map(it -> it.table().put(it.id(), it.subject()));
    var limits = items.limits().stream().map(it -> it.put(host.image().get()));
    return host.rows()
        .write(Stream.concat(revocations, limits).toList())
        .thenCompose(_ -> all(items.users(), this::createUser))
        .thenCompose(_ -> all(items.acls(), this::createAcl))
        .thenCompose(_ -> all(items.quotas(), this::setQuota))
        .thenCompose(_ -> all(byResource(items, true), this::configure))
        .thenCompose(_ -> all(items.topics(), topic -> createTopic(topic, false)))
        .thenCompose(_ -> all(items.topics(), this::awaitVisible))
        .thenCompose(_ -> all(byResource(items, false), this::configure))
        .thenCompose(_ -> offsets.write(items.offsets()));
  }

  private static <T> CompletableFuture<Void> all(
      Collection<T> items, Function<T, CompletableFuture<?>> call) {
    return CompletableFuture.allOf(items.stream().map(call).toArray(CompletableFuture<?>[]::new));
  }

  /// Settings of one resource are validated together.
  private static Collection<List<BackupItem.Setting>> byResource(
      BackupContents items, boolean brokerDefaults) {
    return items.settings().stream()
        .filter(it -> it.isBrokerDefault() == brokerDefaults)
        .collect(
            Collectors.groupingBy(
                it -> new ConfigResource(it.type(), it.resource()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values();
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

  private CompletableFuture<?> createAcl(BackupItem.Acl acl) {
    var creation =
        new CreateAclsRequestData.AclCreation()
            .setPrincipal(acl.principal())
            .setHost(acl.host())
            .setPermissionType(acl.permission().code())
            .setOperation(acl.operation().code())
            .setResourceType(acl.resourceType().code())
            .setResourcePatternType(acl.patternType().code())
            .setResourceName(acl.resource());
    return host.send(
            new CreateAclsRequestData().setCreations(List.of(creation)),
            CreateAclsResponseData.class)
        .thenAccept(response ->
            response
                .results()
                .forEach(it -> check(acl.describe(), it.errorCode(), it.errorMessage())));
  }

  private CompletableFuture<?> setQuota(BackupItem.Quota quota) {
    var entity =
        quota.entity().stream()
            .map(it ->
                new AlterClientQuotasRequestData.EntityData()
                    .setEntityType(it.type())
                    .setEntityName(it.name()))
            .toList();
    var entry =
        new AlterClientQuotasRequestData.EntryData()
            .setEntity(entity)
            .setOps(
                List.of(
                    new AlterClientQuotasRequestData.OpData()
                        .setKey(quota.key())
                        .setValue(quota.value())));
    return host.send(
            new AlterClientQuotasRequestData().setEntries(List.of(entry)),
            AlterClientQuotasResponseData.class)
        .thenAccept(response ->
            response
                .entries()
                .forEach(it -> check(quota.describe(), it.errorCode(), it.errorMessage())));
  }

  private CompletableFuture<?> configure(List<BackupItem.Setting> settings) {
    BackupItem.Setting first = settings.getFirst();
    var resource =
        new AlterConfigsResource()
            .setResourceType(first.type().id())
            .setResourceName(first.resource());
    settings.forEach(it ->
        resource
            .configs()
            .add(
                new AlterableConfig()
                    .setName(it.key())
                    .setValue(host.secrets().value(it).orElseThrow())));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return host.send(request, IncrementalAlterConfigsResponseData.class)
        .thenAccept(response ->
            response
                .responses()
                .forEach(it -> check(first.describe(), it.errorCode(), it.errorMessage())));
  }

  CompletableFuture<Void> createTopic(BackupItem.Topic topic, boolean validateOnly) {
    var creatable =
        new CreatableTopic()
            .setName(topic.name())
            .setNumPartitions(topic.partitions())
            .setReplicationFactor((short) Math.clamp(topic.replicas(), 0, Short.MAX_VALUE));
    topic
        .settings()
        .forEach((key, value) ->
            creatable.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request =
        new CreateTopicsRequestData()
            .setTimeoutMs(BackupHost.TIMEOUT_MS)
            .setValidateOnly(validateOnly);
    request.topics().add(creatable);
    return host.send(request, CreateTopicsResponseData.class)
        .thenAccept(response ->
            response
                .topics()
                .forEach(it -> check(topic.describe(), it.errorCode(), it.errorMessage())));
  }
}
