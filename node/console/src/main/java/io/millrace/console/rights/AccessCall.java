package io.millrace.console.rights;

import io.millrace.admin.acl.AccessQuery;
import io.millrace.admin.acl.Verdict;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.text.InvalidInput;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Visitor;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.jspecify.annotations.Nullable;

/// `GET access`: may this user do that, and by which rule; then rules, users and quotas.
///
/// The node's own authorizer answers, so super users and defaults count. Rules that name addresses
/// are asked for that of the visitor.
public record AccessCall(NodeView node) implements CallHandler {

  private static final int MOST = 500;

  /// @param allowed null where no whole question was asked
  /// @param rule null where none decides
  record Access(
      @Nullable Boolean allowed,
      @Nullable Rule rule,
      List<User> users,
      List<Rule> rules,
      List<Quota> quotas,
      Coverage usersCoverage,
      Coverage rulesCoverage,
      Coverage quotasCoverage) {}

  record Rule(
      String user,
      String host,
      boolean allow,
      String operation,
      String type,
      String name,
      String pattern) {

    static Rule of(StandardAcl acl) {
      return new Rule(
          acl.principal(),
          acl.host(),
          acl.permissionType() == AclPermissionType.ALLOW,
          acl.operation().name(),
          acl.resourceType().name(),
          acl.resourceName(),
          acl.patternType() == PatternType.PREFIXED ? "prefixed" : "literal");
    }
  }

  record User(String name, List<String> signIn) {}

  /// Without a name: for all that have none of their own.
  ///
  /// @param entity the arguments of `millrace quota` that name it; null if none can
  record Quota(
      @Nullable List<String> entity,
      @Nullable String user,
      @Nullable String client,
      @Nullable String address,
      String key,
      double value) {}

  @Override
  public void handle(Call call) throws CallFailure, IOException {
    Visitor visitor = call.visitor();
    visitor.require(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    MetadataImage image = node.image();
    Collection<StandardAcl> acls = image.acls().acls().values();
    Verdict verdict = check(call, acls);
    StandardAcl rule =
        verdict == null || verdict.by().isEmpty()
            ? null
            : StandardAcl.fromAclBinding(verdict.by().getFirst());
    boolean seesQuotas =
        visitor.may(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    List<User> users = users(image);
    List<Rule> rules = rules(acls, text(call, "user"));
    List<Quota> quotas = seesQuotas ? quotas(image) : List.of();
    call.answer(
        new Access(
            verdict == null ? null : verdict.isAllowed(),
            rule == null ? null : Rule.of(rule),
            first(users),
            first(rules),
            first(quotas),
            Coverage.first(MOST, users.size()),
            Coverage.first(MOST, rules.size()).and(Coverage.matching(rules.size(), acls.size())),
            Coverage.first(MOST, quotas.size())
                .and(Coverage.needs(AclOperation.DESCRIBE_CONFIGS).when(!seesQuotas))));
  }

  private static <T> List<T> first(List<T> rows) {
    return rows.stream().limit(MOST).toList();
  }

  /// Null if the call lacks a parameter of the check.
  private static @Nullable Verdict check(Call call, Collection<StandardAcl> acls)
      throws CallFailure {
    String type = text(call, "type");
    String name = type.equalsIgnoreCase("cluster") ? Resource.CLUSTER_NAME : text(call, "name");
    var query =
        new AccessQuery(
            text(call, "user"),
            text(call, "operation"),
            type,
            name,
            call.visitor().address().getHostAddress());
    if (List.of(query.principal(), query.operation(), type, name).contains("")) {
      return null;
    }
    try {
      return query
          .match(acls.stream().map(StandardAcl::toBinding).toList())
          .withDecision(query.decide(call.visitor().rights()::allow).allowed());
    } catch (InvalidInput e) {
      throw CallFailure.badRequest(String.valueOf(e.getMessage()));
    }
  }

  private static String text(Call call, String name) {
    return Objects.requireNonNullElse(call.parameter(name), "").strip();
  }

  /// Those of the user that is looked for, and of everybody.
  private static List<Rule> rules(Collection<StandardAcl> acls, String user) {
    return acls.stream()
        .filter(acl -> acl.principal().contains(user) || acl.principal().equals("User:*"))
        .sorted()
        .map(Rule::of)
        .toList();
  }

  private static List<User> users(MetadataImage image) {
    Map<String, List<String>> users = new TreeMap<>();
    image
        .scram()
        .mechanisms()
        .forEach((mechanism, known) ->
            known
                .keySet()
                .forEach(name ->
                    users
                        .computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(mechanism.mechanismName())));
    return users.entrySet().stream()
        .map(user -> new User(user.getKey(), user.getValue().stream().sorted().toList()))
        .toList();
  }

  private static List<Quota> quotas(MetadataImage image) {
    List<Quota> quotas = new ArrayList<>();
    image
        .clientQuotas()
        .entities()
        .forEach((entity, limits) ->
            new TreeMap<>(limits.quotas())
                .forEach((key, value) ->
                    quotas.add(
                        new Quota(
                            words(entity),
                            name(entity, ClientQuotaEntity.USER),
                            name(entity, ClientQuotaEntity.CLIENT_ID),
                            name(entity, ClientQuotaEntity.IP),
                            key,
                            value))));
    return quotas;
  }

  /// Null where the quota is not about it.
  private static @Nullable String name(ClientQuotaEntity entity, String type) {
    if (!entity.entries().containsKey(type)) {
      return null;
    }
    String name = entity.entries().get(type);
    return name == null ? "(all others)" : name;
  }

  /// A user or client that is really named `default`, or has an empty name, has no such arguments.
  private static @Nullable List<String> words(ClientQuotaEntity entity) {
    boolean ambiguous =
        entity.entries().containsValue("default") || entity.entries().containsValue("");
    return ambiguous ? null : QuotaWords.words(entity.entries());
  }
}
