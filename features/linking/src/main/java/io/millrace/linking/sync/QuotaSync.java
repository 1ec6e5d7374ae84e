package io.millrace.linking.sync;

import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Copies client quotas. A quota that was set in this cluster takes precedence.
public record QuotaSync(LinkHost host, Link link) {

  /// @param name null for the default
  record Component(String type, @Nullable String name) {}

  record Quota(List<Component> entity, String key, double value) {}

  private record LocalQuotas(QuotaSync sync) implements CopiedItems.Target<Quota> {
    @Override
    public boolean has(Quota quota) {
      return Objects.equals(sync.localValue(quota), quota.value);
    }

    @Override
    public boolean isSet(Quota quota) {
      return sync.localValue(quota) != null;
    }

    @Override
    public CompletableFuture<?> add(List<Quota> quotas) {
      return sync.alter(quotas, false);
    }

    @Override
    public CompletableFuture<?> remove(List<Quota> quotas) {
      return sync.alter(quotas, true);
    }
  }

  /// Fails unless the link may read the source's quotas.
  public CompletableFuture<?> check() {
    return source();
  }

  public CompletableFuture<?> run() {
    return source()
        .thenCompose(
            new CopiedItems<>(host, link, CopiedTables.QUOTAS, new LocalQuotas(this))::sync);
  }

  private @Nullable Double localValue(Quota quota) {
    Map<String, @Nullable String> names = new HashMap<>();
    quota.entity.forEach(component -> names.put(component.type, component.name));
    var local = host.image().clientQuotas().entities().get(new ClientQuotaEntity(names));
    return local == null ? null : local.quotas().get(quota.key);
  }

  private CompletableFuture<List<Quota>> source() {
    return host.remote(link)
        .send(new DescribeClientQuotasRequestData())
        .thenApply(message -> {
          var response = (DescribeClientQuotasResponseData) message;
          Requests.check(
              response.errorCode(),
              "read the source's quotas, which needs DESCRIBE_CONFIGS on its cluster");
          List<Quota> quotas = new ArrayList<>();
          for (var entry : response.entries()) {
            List<Component> entity =
                entry.entity().stream()
                    .map(it -> new Component(it.entityType(), it.entityName()))
                    .sorted(Comparator.comparing(Component::type))
                    .toList();
            entry
                .values()
                .forEach(value -> quotas.add(new Quota(entity, value.key(), value.value())));
          }
          return quotas;
        });
  }

  private CompletableFuture<?> alter(List<Quota> quotas, boolean remove) {
    Map<List<Component>, AlterClientQuotasRequestData.EntryData> entries = new LinkedHashMap<>();
    for (Quota quota : quotas) {
      entries
          .computeIfAbsent(
              quota.entity,
              entity ->
                  new AlterClientQuotasRequestData.EntryData()
                      .setEntity(
                          entity.stream()
                              .map(it ->
                                  new AlterClientQuotasRequestData.EntityData()
                                      .setEntityType(it.type)
                                      .setEntityName(it.name))
                              .toList()))
          .ops()
          .add(
              new AlterClientQuotasRequestData.OpData()
                  .setKey(quota.key)
                  .setValue(quota.value)
                  .setRemove(remove));
    }
    return host.local(new AlterClientQuotasRequestData().setEntries(List.copyOf(entries.values())))
        .thenAccept(response ->
            ((AlterClientQuotasResponseData) response)
                .entries()
                .forEach(result -> Requests.check(result.errorCode(), "copy a quota")));
  }
}
