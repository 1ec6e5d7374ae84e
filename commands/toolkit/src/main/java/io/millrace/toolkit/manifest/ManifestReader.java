package io.millrace.toolkit.manifest;

import static java.util.Objects.requireNonNullElse;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.InvalidInput;
import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.manifest.Subject.Kind;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// Turns documents into a [Manifest]. Other tools' resources are skipped, but nothing that could be
/// a misspelled resource of ours is, because `--prune` would delete what that declares.
public final class ManifestReader {
  static final String STRIMZI = "kafka.strimzi.io/";
  static final String MILLRACE = "millrace.io/v1";
  static final String DEFAULT_ENTITY = "<default>";
  private static final int LISTED_PROBLEMS = 20;

  private static final Pattern OTHER_STRIMZI_KINDS =
      Pattern.compile(
          "Kafka(|NodePool|Connect|ConnectS2I|Connector|MirrorMaker2?|Bridge|Rebalance)(List)?");

  private static final String[] METADATA =
      ("name namespace labels annotations finalizers ownerReferences uid resourceVersion generation"
              + " generateName creationTimestamp deletionTimestamp deletionGracePeriodSeconds"
              + " managedFields selfLink")
          .split(" ");

  private static final Pattern KUSTOMIZATION = Pattern.compile("(.*/)?kustomization\\.ya?ml");

  /// What a kustomization may have without changing the meaning of the files.
  private static final Set<String> PLAIN_KUSTOMIZATION =
      Set.of("apiVersion", "kind", "metadata", "resources", "namespace", "labels", "commonLabels");

  private final Manifest manifest;
  private final Set<String> skipped = new TreeSet<>();
  private @Nullable Field clusterLabel;

  private ManifestReader(Passwords passwords) {
    manifest = new Manifest(passwords);
  }

  /// @param paths files, folders, or `-` for `in`
  /// @throws CommandFailure with the first problem of each document
  public static Manifest read(List<String> paths, InputStream in, Passwords passwords) {
    var reader = new ManifestReader(passwords);
    List<String> problems = new ArrayList<>();
    YamlFiles.read(
        paths,
        in,
        document -> {
          try {
            reader.document(document);
          } catch (InvalidInput e) {
            problems.add(e.getMessage());
          }
        },
        problems::add);
    if (!problems.isEmpty()) {
      throw CommandFailure.usage(
          problems.stream().limit(LISTED_PROBLEMS).collect(Collectors.joining("\n  ")),
          Counts.of(problems.size(), "problem") + " in the files; nothing was changed");
    }
    Manifest manifest = reader.manifest;
    if (manifest.subjects().isEmpty()
        && manifest.unmanaged.isEmpty()
        && manifest.scopes.isEmpty()) {
      throw CommandFailure.usage(
          String.join(", ", paths) + " declares nothing",
          "check the path; millrace export writes the files for an existing cluster");
    }
    if (!reader.skipped.isEmpty()) {
      manifest.notes.add("skipped: " + String.join(", ", reader.skipped));
    }
    return manifest;
  }

  private void document(Field document) {
    if (document.isAbsent()) {
      return;
    }
    if (!document.isMapping()) {
      throw document.invalid("is not a resource");
    }
    if (document.get("kind").text("").equals("Kustomization")
        || KUSTOMIZATION.matcher(document.file()).matches()) {
      kustomization(document);
      return;
    }
    if (Stream.of("apiVersion", "kind", "metadata", "spec")
        .noneMatch(document.fields()::containsKey)) {
      skipped.add(document.file());
      return;
    }
    String kind = document.get("kind").name();
    String api = document.get("apiVersion").name();
    switch (kind) {
      case "List", "KafkaTopicList", "KafkaUserList" -> {
        document.only("apiVersion", "kind", "metadata", "items");
        document.get("items").list().forEach(this::document);
      }
      case "Secret" -> manifest.passwords.addSecret(document);
      case "KafkaTopic" -> topic(resource(document, STRIMZI + "v1"));
      case "KafkaUser" -> user(resource(document, STRIMZI + "v1"));
      case "KafkaGroup" -> group(resource(document, MILLRACE));
      case "KafkaAcl" -> acls(resource(document, MILLRACE).get("spec"));
      case "KafkaQuota" -> quota(resource(document, MILLRACE).get("spec"));
      case "KafkaTopicLimit" -> limit(resource(document, MILLRACE).get("spec"));
      case "Scope" -> manifest.scopes.add(Scope.read(resource(document, MILLRACE).get("spec")));
      default -> {
        if (api.startsWith("millrace")
            || (api.startsWith(STRIMZI) && !OTHER_STRIMZI_KINDS.matcher(kind).matches())) {
          throw document
              .get("kind")
              .invalid(
                  "is not known; allowed: KafkaTopic, KafkaUser, KafkaGroup, KafkaAcl, KafkaQuota, KafkaTopicLimit, Scope");
        }
        skipped.add(kind);
      }
    }
  }

  private void kustomization(Field document) {
    String remedy = "; render the files first: kubectl kustomize DIR | millrace apply -f -";
    document
        .fields()
        .forEach((key, field) -> {
          if (!PLAIN_KUSTOMIZATION.contains(key)) {
            throw field.invalid("is not supported" + remedy);
          }
        });
    for (Field resource : document.get("resources").list()) {
      if (resource.name().matches("(\\./)?\\.\\..*|/.*|.*(:|//|\\?).*")) {
        throw resource.invalid("names files outside the folder" + remedy);
      }
    }
    skipped.add("Kustomization");
  }

  /// Checks the fields that all kinds have.
  private Field resource(Field document, String api) {
    document.only("apiVersion", "kind", "metadata", "spec", "status");
    String version = document.get("apiVersion").text();
    if (!version.equals(api)
        && !(api.startsWith(STRIMZI)
            && List.of(api + "beta2", api + "beta1", api + "alpha1").contains(version))) {
      throw document.get("apiVersion").invalid("is not supported for this kind; use " + api);
    }
    Field metadata = document.get("metadata").only(METADATA);
    metadata.get("name").name();
    Field label = metadata.get("labels").get("strimzi.io/cluster");
    if (!label.isAbsent()) {
      clusterLabel = clusterLabel == null ? label : clusterLabel;
      if (!clusterLabel.text().equals(label.text())) {
        throw label.invalid(
            "differs from "
                + clusterLabel.place()
                + "; apply the files of each cluster separately");
      }
    }
    return document;
  }

  /// Follows Strimzi's annotations for resources that its operators leave alone.
  private boolean declare(Field document, Subject... subjects) {
    Field annotations = document.get("metadata").get("annotations");
    if (annotations.get("strimzi.io/managed").text("").equalsIgnoreCase("false")
        || annotations.get("strimzi.io/pause-reconciliation").text("").equalsIgnoreCase("true")) {
      manifest.unmanaged.addAll(List.of(subjects));
      skipped.add(subjects[0].name() + " (not managed)");
      return false;
    }
    String id = document.get("kind").text() + " " + subjects[0].name();
    if (manifest.places.putIfAbsent(id, document.place()) instanceof String earlier) {
      throw document.invalid("declares " + id + " again, after " + earlier);
    }
    manifest.whole.addAll(List.of(subjects));
    return true;
  }

  private static Field name(Field document, String key) {
    Field name = document.get("spec").get(key);
    return name.isAbsent() ? document.get("metadata").get("name") : name;
  }

  private void topic(Field document) {
    Field spec = document.get("spec").only("topicName", "partitions", "replicas", "config");
    Field named = name(document, "topicName");
    String name = named.name();
    if (!Topic.isValid(name)) {
      throw named.invalid("is no topic name: use at most 249 letters, digits, '.', '_' and '-'");
    }
    if (!declare(document, new Subject(Kind.TOPICS, name))) {
      return;
    }
    SortedMap<String, String> settings = new TreeMap<>();
    spec.get("config")
        .fields()
        .forEach((key, field) -> {
          if (!BackupItem.Topic.isPortable(key) || key.equals(TopicOrigin.KEY)) {
            throw field.invalid("is not supported, because Millrace's commands manage it");
          }
          settings.put(key, field.parse(it -> SettingUnits.convert(key, it)));
          manifest.places.put("topic " + name + " " + key, field.place());
        });
    long partitions = requireNonNullElse(spec.get("partitions").count(1, Integer.MAX_VALUE), 0L);
    long replicas = requireNonNullElse(spec.get("replicas").count(1, Short.MAX_VALUE), 0L);
    manifest.add(new BackupItem.Topic(name, "", (int) partitions, (int) replicas, settings), named);
  }

  private void user(Field document) {
    Field spec = document.get("spec").only("authentication", "authorization", "quotas", "template");
    // It describes a Kubernetes Secret.
    spec.get("template").only("secret");
    Field authentication = spec.get("authentication").only("type", "password");
    String mechanism =
        authentication.isAbsent()
            ? ""
            : authentication
                .get("type")
                .oneOf(
                    Map.of(
                        "tls", "TLS",
                        "tls-external", "TLS",
                        "scram-sha-256", "SCRAM-SHA-256",
                        "scram-sha-512", "SCRAM-SHA-512"));
    String name =
        (mechanism.equals("TLS") ? "CN=" : "") + document.get("metadata").get("name").name();
    if (!declare(document, new Subject(Kind.ACLS, name), new Subject(Kind.QUOTAS, name))) {
      manifest.unmanaged.add(new Subject(Kind.USERS, name));
      return;
    }
    if (mechanism.startsWith("SCRAM")) {
      manifest.passwords.addUser(name, authentication.get("password"));
      manifest.whole.add(new Subject(Kind.USERS, name));
      manifest.add(new BackupItem.User(name, mechanism, ""), authentication);
    } else if (!authentication.get("password").isAbsent()) {
      throw authentication.get("password").invalid("needs the type scram-sha-512");
    }
    Field authorization = spec.get("authorization").only("type", "acls");
    if (!authorization.isAbsent()) {
      authorization.get("type").oneOf(Map.of("simple", true));
      AccessFormat.readAcls(Subject.USER + name, authorization.get("acls"), manifest);
    }
    Map<String, @Nullable String> entity = new HashMap<>(Map.of(ClientQuotaEntity.USER, name));
    AccessFormat.readQuotas(entity, spec.get("quotas"), manifest);
  }

  private void group(Field document) {
    Field config = document.get("spec").only("groupId", "config").get("config");
    String id = name(document, "groupId").name();
    if (declare(document, new Subject(Kind.GROUPS, id))) {
      config
          .fields()
          .forEach((key, field) -> {
            String value = field.parse(it -> SettingUnits.convert(key, it));
            manifest.add(
                new BackupItem.Setting(ConfigResource.Type.GROUP, id, key, value, false), field);
          });
    }
  }

  private void acls(Field spec) {
    Field principal = spec.only("principal", "acls").get("principal");
    if (!principal.name().contains(":")) {
      throw principal.invalid("needs a type, as in User:alice");
    }
    AccessFormat.readAcls(principal.name(), spec.get("acls"), manifest);
  }

  private void quota(Field spec) {
    spec.only("user", "clientId", "ip", "quotas");
    Map<String, @Nullable String> entity = new HashMap<>();
    for (String type : QuotaWords.ENTITY_TYPES) {
      Field name = spec.get(AccessFormat.camel(type, false));
      if (!name.isAbsent()) {
        entity.put(type, name.text().equals(DEFAULT_ENTITY) ? null : name.text());
      }
    }
    if (entity.isEmpty() || (entity.size() > 1 && entity.containsKey(ClientQuotaEntity.IP))) {
      throw spec.invalid("needs user, clientId, both of them, or ip");
    }
    AccessFormat.readQuotas(entity, spec.get("quotas"), manifest);
  }

  private void limit(Field spec) {
    spec.only("prefix", "maxPartitions", "minReplicas", "maxDiskBytes");
    Long replicas = spec.get("minReplicas").count(1, Short.MAX_VALUE);
    Long partitions = spec.get("maxPartitions").count(0, Long.MAX_VALUE);
    Field disk = spec.get("maxDiskBytes");
    String bytes = disk.isAbsent() ? null : disk.parse(it -> SettingUnits.convert("bytes", it));
    if (bytes != null && !bytes.matches("\\d{1,18}")) {
      throw disk.invalid("must be a size, such as 500GB");
    }
    if (replicas == null && partitions == null && bytes == null) {
      throw spec.invalid("needs maxPartitions, minReplicas or maxDiskBytes");
    }
    var limit =
        new BackupItem.Limit(
            spec.get("prefix").name(),
            partitions,
            replicas == null ? null : replicas.intValue(),
            bytes == null ? null : Long.valueOf(bytes));
    try {
      limit.validate();
    } catch (InvalidRequestException e) {
      throw spec.get("prefix").invalid("is invalid: " + e.getMessage());
    }
    manifest.add(limit, spec);
  }
}
