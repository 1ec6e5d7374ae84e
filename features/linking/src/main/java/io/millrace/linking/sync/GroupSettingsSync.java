package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;

/// One round of copying the settings of share groups. A value that was set in this cluster takes
/// precedence, and groups that the link does not own or cannot read stay unchanged.
public final class GroupSettingsSync {
  private static final List<String> KEYS = List.of("share.*", "errors.deadletterqueue.*");
  private static final int GROUPS_PER_REQUEST = 200;

  record Setting(String group, String key, String value) {}

  private final LinkHost host;
  private final Link link;
  private final SourceGroups source;
  private final List<Setting> wanted = new ArrayList<>();
  private final Set<String> described = new TreeSet<>();
  private final List<Risk> risks = new ArrayList<>();

  public GroupSettingsSync(SourceGroups source) {
    this.host = source.host();
    this.link = source.link();
    this.source = source;
  }

  public CompletableFuture<?> run() {
    return new GroupOwners(host, link)
        .maybeRecordRegional()
        .thenCompose(_ -> read())
        .thenCompose(_ -> DeadLetterAuthors.fetch(host, link, wanted))
        .thenCompose(authors ->
            copy()
                .exceptionallyCompose(
                    failure -> store(authors).thenCompose(_ -> failedFuture(failure)))
                .thenCompose(_ -> store(authors)))
        .thenCompose(_ -> SourceChecks.record(host, link, SourceChecks.GROUP_SETTINGS, risks));
  }

  private CompletableFuture<?> copy() {
    Stream<Setting> unchanged =
        copies(host, link)
            .filter(it -> !described.contains(it.group) && it.value.equals(localValue(it)));
    return new CopiedItems<>(host, link, CopiedTables.GROUP_SETTINGS, new LocalSettings())
        .sync(Stream.concat(wanted.stream(), unchanged).toList());
  }

  /// Does not depend on the link's state, so that a failover cannot separate a setting from its
  /// author.
  private CompletableFuture<?> store(DeadLetterAuthors authors) {
    return Requests.forAll(
        authors.updates(host.image(), copies(host, link).filter(new LocalSettings()::has)),
        host::update);
  }

  /// @return a risk for each group whose settings the link may not read
  CompletableFuture<List<Risk>> read() {
    var owners = new GroupOwners(host, link);
    return Requests.forAll(source.source().brokers().values(), broker -> source.list(broker, true))
        .thenCombine(
            configuredGroups(),
            (listed, configured) -> {
              Set<String> groups = new TreeSet<>(configured);
              listed.forEach(groups::addAll);
              copies(host, link).map(Setting::group).forEach(groups::add);
              return groups.stream()
                  .filter(group -> link.selectsGroup(group) && owners.get(group).isCopied())
                  .toList();
            })
        .thenCompose(groups -> Requests.inChunks(groups, GROUPS_PER_REQUEST, this::describe))
        .thenApply(_ -> risks);
  }

  static Stream<Setting> copies(LinkHost host, Link link) {
    return CopiedTables.GROUP_SETTINGS.owners().keys(host.image(), link.name()).stream();
  }

  /// Finds groups that have settings before their first member, if the source lets the link list
  /// them. A former primary also asks for its own, whose settings the source may have removed.
  private CompletableFuture<List<String>> configuredGroups() {
    if (!link.remoteSupportsLinks()) {
      return completedFuture(List.of());
    }
    return host.remote(link)
        .send(
            new ListConfigResourcesRequestData()
                .setResourceTypes(List.of(ConfigResource.Type.GROUP.id())))
        .thenApply(response -> {
          List<String> groups = new ArrayList<>();
          ((ListConfigResourcesResponseData) response)
              .configResources()
              .forEach(it -> groups.add(it.resourceName()));
          if (link.isFormerPrimary(host.image())) {
            host.image().configs().resourceData().keySet().stream()
                .filter(it -> it.type() == ConfigResource.Type.GROUP)
                .forEach(it -> groups.add(it.name()));
          }
          return groups;
        });
  }

  private CompletableFuture<?> describe(List<String> groups) {
    return host.remote(link)
        .describeConfigs(ConfigResource.Type.GROUP, groups)
        .thenAccept(results -> {
          for (var result : results) {
            String group = result.resourceName();
            if (result.errorCode() == Errors.GROUP_AUTHORIZATION_FAILED.code()) {
              risks.add(
                  Risk.of(
                      Risk.Kind.WEAKENS_GUARANTEE,
                      "group " + group,
                      "The settings of "
                          + group
                          + ", such as isolation and dead letters, are not copied. Grant the link DESCRIBE_CONFIGS on it at the source."));
              continue;
            }
            Requests.check(
                result.errorCode(), "describe the settings of the source group " + group);
            described.add(group);
            result.configs().stream()
                .filter(it ->
                    it.configSource() == ConfigSource.GROUP_CONFIG.id()
                        && it.value() != null
                        && follows(it.name()))
                .map(it -> new Setting(group, it.name(), it.value()))
                .sorted(Comparator.comparing(Setting::key))
                .forEach(wanted::add);
          }
        });
  }

  private boolean follows(String key) {
    return LinkSpec.matches(KEYS, key) && !LinkSpec.matches(link.spec().settingsExclude(), key);
  }

  private @Nullable String localValue(Setting setting) {
    return host.image()
        .configs()
        .configMapForResource(new ConfigResource(ConfigResource.Type.GROUP, setting.group))
        .get(setting.key);
  }

  private final class LocalSettings implements CopiedItems.Target<Setting> {

    @Override
    public boolean has(Setting setting) {
      return setting.value.equals(localValue(setting));
    }

    @Override
    public boolean isSet(Setting setting) {
      return localValue(setting) != null;
    }

    @Override
    public boolean isSelected(Setting setting) {
      return described.contains(setting.group) && follows(setting.key);
    }

    @Override
    public CompletableFuture<?> add(List<Setting> settings) {
      return alter(settings, AlterConfigOp.OpType.SET);
    }

    @Override
    public CompletableFuture<?> remove(List<Setting> settings) {
      return alter(settings, AlterConfigOp.OpType.DELETE);
    }
  }

  private CompletableFuture<?> alter(List<Setting> settings, AlterConfigOp.OpType operation) {
    if (settings.isEmpty()) {
      return completedFuture(null);
    }
    Map<String, AlterConfigsResource> groups = new TreeMap<>();
    for (Setting setting : settings) {
      groups
          .computeIfAbsent(
              setting.group,
              group ->
                  new AlterConfigsResource()
                      .setResourceType(ConfigResource.Type.GROUP.id())
                      .setResourceName(group))
          .configs()
          .add(
              new AlterableConfig()
                  .setName(setting.key)
                  .setValue(setting.value)
                  .setConfigOperation(operation.id()));
    }
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().addAll(groups.values());
    return host.local(request)
        .thenAccept(response -> {
          for (var result : ((IncrementalAlterConfigsResponseData) response).responses()) {
            if (result.errorCode() != Errors.NONE.code()) {
              throw Errors.forCode(result.errorCode())
                  .exception(
                      "Cannot copy the settings of group "
                          + result.resourceName()
                          + ": "
                          + result.errorMessage()
                          + ". A valid value that you set here takes precedence.");
            }
          }
        });
  }
}
