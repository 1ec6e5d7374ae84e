package io.millrace.toolkit.apply;

import static io.millrace.toolkit.apply.Step.Action.CHANGE;
import static io.millrace.toolkit.apply.Step.Action.CREATE;
import static io.millrace.toolkit.apply.Step.Action.DELETE;
import static java.util.Objects.requireNonNull;

import io.millrace.admin.acl.UserChange;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.change.Change;
import io.millrace.admin.client.Futures;
import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.BackupItem.Acl;
import io.millrace.admin.recovery.BackupItem.Limit;
import io.millrace.admin.recovery.BackupItem.Quota;
import io.millrace.admin.recovery.BackupItem.Topic;
import io.millrace.admin.recovery.BackupItem.User;
import io.millrace.admin.team.TeamOperations;
import io.millrace.admin.team.TeamOperations.LimitRequest;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.manifest.Manifest;
import io.millrace.toolkit.manifest.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// Sends the steps of a plan in batches, or has the brokers validate them.
///
/// Access rules and limits precede the topics that they protect. Deletions come last, and a phase
/// begins only if the earlier ones have succeeded.
final class StepWriter {
  /// The controller takes 10,000 records in one request.
  private static final int BATCH_RECORDS = 2_000;

  private final ManagementClient management;
  private final Admin admin;
  private final Manifest manifest;
  private final ClusterView view;
  private final Plan plan;
  private final boolean validateOnly;
  private final Map<BackupItem, ApiException> errors = new LinkedHashMap<>();

  StepWriter(
      ManagementClient management,
      Manifest manifest,
      ClusterView view,
      Plan plan,
      boolean validateOnly) {
    this.management = management;
    admin = management.admin();
    this.manifest = manifest;
    this.view = view;
    this.plan = plan;
    this.validateOnly = validateOnly;
  }

  /// @return the errors by item
  Map<BackupItem, ApiException> write() {
    List<Runnable> phases =
        validateOnly
            ? List.of(() -> quotas(false), this::topics, () -> configure(Type.GROUP))
            : List.of(
                this::access,
                this::topics,
                () -> configure(Type.GROUP),
                this::deleteTopics,
                this::deleteAccess);
    for (Runnable phase : phases) {
      if (validateOnly || errors.isEmpty()) {
        phase.run();
      }
    }
    return errors;
  }

  private void access() {
    // In this order, an interruption never leaves more access than the files give.
    for (var permission : List.of(AclPermissionType.DENY, AclPermissionType.ALLOW)) {
      var acls = plan.items(Acl.class, CREATE).stream().filter(it -> it.permission() == permission);
      if (errors.isEmpty()) {
        send(acls.toList(), Acl::binding, _ -> 1, batch -> admin.createAcls(batch).values());
      }
    }
    quotas(false);
    plan.items(Limit.class, CREATE, CHANGE).forEach(it -> limit(it, it));
    users(plan.items(User.class, CREATE, CHANGE));
  }

  /// All of a user's mechanisms get the password. A request may name a user only once.
  private void users(List<User> users) {
    for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      Map<String, UserScramCredentialAlteration> changes = new HashMap<>();
      for (User user : users) {
        view.credentials.getOrDefault(user.name(), List.of()).stream()
            .filter(it -> it.mechanism() == mechanism)
            .findFirst()
            .or(() ->
                Optional.of(new ScramCredentialInfo(mechanism, UserChange.ITERATIONS))
                    .filter(_ -> mechanism.mechanismName().equals(user.mechanism())))
            .ifPresent(info -> {
              String password = requireNonNull(manifest.passwords().of(user.name()));
              changes.put(
                  user.name(), new UserScramCredentialUpsertion(user.name(), info, password));
            });
      }
      alterUsers(users, changes);
    }
  }

  /// Hashing a password takes milliseconds, so the batches are small.
  private void alterUsers(List<User> users, Map<String, UserScramCredentialAlteration> changes) {
    send(
        users.stream().filter(it -> changes.containsKey(it.name())).toList(),
        User::name,
        _ -> 20,
        batch ->
            admin.alterUserScramCredentials(batch.stream().map(changes::get).toList()).values());
  }

  private void quotas(boolean delete) {
    List<Quota> quotas =
        delete ? plan.items(Quota.class, DELETE) : plan.items(Quota.class, CREATE, CHANGE);
    Map<ClientQuotaEntity, List<ClientQuotaAlteration.Op>> changes = new HashMap<>();
    for (Quota quota : quotas) {
      changes
          .computeIfAbsent(quota.quotaEntity(), _ -> new ArrayList<>())
          .add(new ClientQuotaAlteration.Op(quota.key(), delete ? null : quota.value()));
    }
    send(
        quotas,
        Quota::quotaEntity,
        _ -> 4,
        batch ->
            admin
                .alterClientQuotas(
                    batch.stream()
                        .map(it -> new ClientQuotaAlteration(it, changes.get(it)))
                        .toList(),
                    new AlterClientQuotasOptions().validateOnly(validateOnly))
                .values());
  }

  private void limit(Limit item, Limit target) {
    String id = UUID.randomUUID().toString();
    await(item, management.apply(TeamOperations.SET_LIMIT, id, LimitRequest.of(target)));
  }

  private void topics() {
    configure(Type.TOPIC);
    Map<String, NewPartitions> growth = new HashMap<>();
    List<BackupItem> grown = new ArrayList<>();
    plan.changes.forEach((change, item) -> {
      if (change instanceof Change.AddPartitions(String topic, int count)) {
        growth.put(topic, NewPartitions.increaseTo(count));
        grown.add(item);
      }
    });
    send(
        grown,
        it -> Subject.of(it).name(),
        it -> requireNonNull(growth.get(Subject.of(it).name())).totalCount(),
        batch ->
            admin
                .createPartitions(
                    select(growth, batch), new CreatePartitionsOptions().validateOnly(validateOnly))
                .values());
    List<Topic> created = plan.items(Topic.class, CREATE);
    Map<String, NewTopic> topics = new HashMap<>();
    for (Topic topic : created) {
      var partitions = Optional.of(topic.partitions()).filter(it -> it > 0);
      var replicas = Optional.of((short) topic.replicas()).filter(it -> it > 0);
      topics.put(
          topic.name(), new NewTopic(topic.name(), partitions, replicas).configs(topic.settings()));
    }
    send(
        created,
        Topic::name,
        it -> 1 + (it.partitions() == 0 ? 50 : it.partitions()) + it.settings().size(),
        batch ->
            admin
                .createTopics(
                    select(topics, batch).values(),
                    new CreateTopicsOptions().validateOnly(validateOnly))
                .values());
  }

  private void configure(Type type) {
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    List<BackupItem> items = new ArrayList<>();
    plan.changes.forEach((change, item) -> {
      if (change instanceof Change.Configure(var resource, var set, var unset)
          && resource.type() == type) {
        List<AlterConfigOp> operations = new ArrayList<>();
        set.forEach((key, value) -> operations.add(ConfigChange.operation(key, value)));
        unset.forEach(key -> operations.add(ConfigChange.operation(key, null)));
        changes.put(resource, operations);
        items.add(item);
      }
    });
    send(
        items,
        it -> new ConfigResource(type, Subject.of(it).name()),
        _ -> 10,
        batch ->
            admin
                .incrementalAlterConfigs(
                    select(changes, batch), new AlterConfigsOptions().validateOnly(validateOnly))
                .values());
  }

  private void deleteTopics() {
    send(
        plan.items(Topic.class, DELETE),
        Topic::name,
        it -> 10 + it.partitions(),
        batch -> admin.deleteTopics(batch).topicNameValues());
  }

  private void deleteAccess() {
    for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
      List<User> users = plan.items(User.class, DELETE);
      Map<String, UserScramCredentialAlteration> changes = new HashMap<>();
      users.stream()
          .filter(it -> it.mechanism().equals(mechanism.mechanismName()))
          .forEach(
              it -> changes.put(it.name(), new UserScramCredentialDeletion(it.name(), mechanism)));
      alterUsers(users, changes);
    }
    for (var permission : List.of(AclPermissionType.ALLOW, AclPermissionType.DENY)) {
      var acls = plan.items(Acl.class, DELETE).stream().filter(it -> it.permission() == permission);
      if (errors.isEmpty()) {
        send(
            acls.toList(),
            it -> it.binding().toFilter(),
            _ -> 4,
            it -> admin.deleteAcls(it).values());
      }
    }
    quotas(true);
    plan.items(Limit.class, DELETE)
        .forEach(it -> limit(it, new Limit(it.prefix(), null, null, null)));
  }

  private static <K, V> Map<K, V> select(Map<K, V> all, Set<K> keys) {
    Map<K, V> selected = new LinkedHashMap<>();
    keys.forEach(key -> selected.put(key, requireNonNull(all.get(key))));
    return selected;
  }

  /// @param key identifies an item in a request and its response
  /// @param records estimates the controller's records for an item
  private <T extends BackupItem, K> void send(
      List<T> items,
      Function<T, K> key,
      ToIntFunction<T> records,
      Function<Set<K>, Map<K, ? extends KafkaFuture<?>>> request) {
    int next = 0;
    while (next < items.size()) {
      Map<K, T> batch = new LinkedHashMap<>();
      long size = 0;
      do {
        size += records.applyAsInt(items.get(next));
        batch.put(key.apply(items.get(next)), items.get(next));
        next++;
      } while (next < items.size() && size + records.applyAsInt(items.get(next)) <= BATCH_RECORDS);
      var answers = request.apply(batch.keySet());
      batch.forEach((id, item) -> await(item, requireNonNull(answers.get(id))));
    }
  }

  private void await(BackupItem item, KafkaFuture<?> answer) {
    try {
      Futures.get(answer);
    } catch (TimeoutException e) {
      throw Failures.of(
          validateOnly ? "validation" : "the run is incomplete, and can be repeated", e);
    } catch (TopicExistsException _) {
      // Another run has created it. The final comparison reports a difference.
    } catch (ApiException e) {
      errors.put(item, e);
    }
    Deadline.current().renew();
  }
}
