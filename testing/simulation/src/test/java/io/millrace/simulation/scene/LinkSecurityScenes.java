package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.linking.remote.Requests;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.admin.AdminRequests;
import io.millrace.simulation.client.rights.RightsClients;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import io.millrace.simulation.scenario.Scenario;
import io.millrace.simulation.scenario.Workload;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.metadata.authorizer.StandardAcl;

/// Links that authenticate to a source with an authorizer.
public final class LinkSecurityScenes {
  static final String USER = RightsClients.VISITOR;

  private LinkSecurityScenes() {}

  public static void readPermissionsSufficeToMirrorAndPromote() {
    LinkPair pair = secured();
    pair.write(pair.east, "a");
    grant(pair.east, USER, ResourceType.TOPIC, "orders", AclOperation.DESCRIBE);
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC))
        .hasMessageContaining("READ on topic orders, DESCRIBE_CONFIGS on topic orders");
    grant(pair.east, USER, ResourceType.TOPIC, "orders", AclOperation.READ);
    grant(pair.east, USER, ResourceType.TOPIC, "orders", AclOperation.DESCRIBE_CONFIGS);
    assertThatThrownBy(() -> create(pair, "groups_include=billing"))
        .hasMessageContaining("DESCRIBE on group billing");
    assertThatThrownBy(() -> create(pair, "acls=true"))
        .hasMessageContaining("DESCRIBE on its cluster");
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.awaitEqual(ORDERS);
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.REVERSE, LINK))
        .hasMessageContaining("ALTER on the cluster");

    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.runSeconds(3);
    pair.write(pair.east, "b");
    pair.await(pair.west, LinkState.STOPPED);
    pair.runSeconds(3);
    assertThat(pair.status(pair.west).problems()).isEmpty();
    pair.write(pair.east, "late");

    pair.awaitProblem(pair.west, "has 1 offset(s) that were not mirrored");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .satisfiesExactly(
            it -> assertThat(it).contains("offsets 2 to 2"),
            it -> assertThat(it).contains("cannot see the whole filter"));
  }

  public static void copiedAclsAndQuotasFollowAndLocalOnesStay() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
    grant(pair.east, "unrelated", ResourceType.TOPIC, "other", AclOperation.READ);
    AclBinding revoked =
        grant(pair.east, "revoked", ResourceType.TOPIC, "orders", AclOperation.READ);
    grant(pair.west, "local", ResourceType.TOPIC, "orders", AclOperation.READ);
    setQuota(pair.east, 1e6);

    create(pair, "acls=true&quotas=true");
    pair.runSeconds(2);
    assertThat(principals(pair.west))
        .containsExactlyInAnyOrder("User:" + USER, "User:revoked", "User:local");

    revoke(pair.east, revoked);
    setQuota(pair.east, 2e6);
    pair.runSeconds(12);
    assertThat(principals(pair.west)).containsExactlyInAnyOrder("User:" + USER, "User:local");
    assertThat(pair.west.cluster.image().clientQuotas())
        .isEqualTo(pair.east.cluster.image().clientQuotas());
  }

  public static void aFailbackRestoresNoRevokedAclAndNoOldQuota() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
    AclBinding revoked =
        grant(pair.east, "revoked", ResourceType.TOPIC, "orders", AclOperation.READ);
    setQuota(pair.east, 1e6);
    create(pair, "acls=true&quotas=true");
    pair.reverseTo(pair.west);
    pair.runSeconds(2);

    revoke(pair.west, revoked);
    setQuota(pair.west, 2e6);
    var quotas = pair.west.cluster.image().clientQuotas();
    pair.reverseTo(pair.east);

    assertThat(principals(pair.east)).containsOnly("User:" + USER);
    assertThat(pair.east.cluster.image().clientQuotas()).isEqualTo(quotas);
  }

  public static void aSwitchNamesCopiedDenialsAndWaitsForTheSettings() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.READ);
    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
    AclBinding describe =
        grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS);
    create(pair, "acls=true");
    pair.awaitEqual(ORDERS);
    addAcl(
        pair.east,
        "shop",
        ResourceType.TOPIC,
        "orders",
        AclOperation.WRITE,
        AclPermissionType.DENY);
    assertThat(pair.west.read(LinkOperations.PROMOTE, LINK).warnings())
        .anyMatch(it -> it.contains("User:shop"));
    revoke(pair.east, describe);
    new SiteAdmin(pair.clusters, pair.east).set("orders", "retention.ms", "-1");

    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.runSeconds(5);
    assertThat(pair.status(pair.west).waitingFor()).contains("settings");
    pair.write(pair.east, "not fenced");

    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS);
    pair.await(pair.west, LinkState.STOPPED);
    assertThat(new SiteAdmin(pair.clusters, pair.west).settings("orders"))
        .containsEntry("retention.ms", "-1");
  }

  public static void groupsThatTheLinkMayNotDescribeAreReported() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).warnings())
        .anyMatch(it -> it.contains("match '*'"));
    pair.west.apply(LinkOperations.CREATE, SPEC);
    new SiteAdmin(pair.clusters, pair.east).commit("billing", ORDERS, 0);
    pair.runSeconds(3);
    assertThat(pair.status(pair.west).skipped()).singleElement().asString().contains("match '*'");

    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
    pair.await(() -> pair.status(pair.west).problems().toString().contains("1 skipped group"));
    assertThat(pair.west.read(LinkOperations.PROMOTE, LINK).warnings())
        .anyMatch(it -> it.contains("Group billing"));

    grant(pair.east, USER, ResourceType.GROUP, "*", AclOperation.DESCRIBE);
    pair.await(() -> new SiteAdmin(pair.clusters, pair.west).committed("billing") == 0);
    assertThat(pair.status(pair.west).problems()).isEmpty();
  }

  public static void aNewLinkAdoptsTheAclsOfAMirrorButNotOfAPromotedTopic() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
    grant(pair.east, "shop", ResourceType.TOPIC, "orders", AclOperation.WRITE);
    AclBinding revoked =
        grant(pair.east, "revoked", ResourceType.TOPIC, "orders", AclOperation.READ);
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=first&remote=east&acls=true"));
    pair.await(() -> principals(pair.west).contains("User:revoked"));
    pair.west.apply(LinkOperations.DELETE, new LinkOperations.LinkName("first"));
    create(pair, "acls=true");
    pair.runSeconds(2);

    revoke(pair.east, revoked);
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.east.apply(LinkOperations.DELETE, LINK);
    pair.east.createTopic("audit", 1, Map.of());
    grant(pair.east, "auditor", ResourceType.TOPIC, "audit", AclOperation.READ);
    create(pair, "acls=true&topics_include=audit");

    pair.await(() -> principals(pair.west).contains("User:auditor"));
    assertThat(principals(pair.west)).contains("User:shop").doesNotContain("User:revoked");
  }

  public static void aThrottleTimeLongerThanTheSaslSessionDoesNotStopTheCopy() {
    LinkPair pair = secured(20_000);
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    for (int i = 0; i < 4; i++) {
      pair.write(pair.east, "x".repeat(50_000));
    }
    setQuota(pair.east, USER, "consumer_byte_rate", 2_000);

    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.runSeconds(300);

    assertThat(pair.west.batches(ORDERS)).isEqualTo(pair.east.batches(ORDERS));
  }

  public static void aUserNeitherCopiesNorSeesTopicsWithoutAcls() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    pair.east.createTopic("payroll", 1, Map.of());
    pair.east.createTopic("payslips", 1, Map.of());
    pair.west.createTopic("payroll", 1, Map.of());
    grant(pair.west, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER);
    grant(pair.west, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    for (String topic : List.of("payroll", "payslips")) {
      addAcl(pair.west, USER, ResourceType.TOPIC, topic, AclOperation.ALL, AclPermissionType.DENY);
    }
    assertThatThrownBy(
            () -> readAsUser(pair, LinkOperations.CREATE, LinkSpec.of("dr", "east", List.of())))
        .hasMessageContaining("requires READ");
    assertThat(
            readAsUser(pair, LinkOperations.CREATE, LinkSpec.of("dr", "east", List.of("ord*")))
                .topics())
        .containsExactly("orders");

    var withGroup =
        RequestParser.parse(
            LinkSpec.class, "name=dr&remote=east&topics_include=orders&groups_include=payers");
    assertThatThrownBy(() -> readAsUser(pair, LinkOperations.CREATE, withGroup))
        .hasMessageContaining("DESCRIBE on group [hidden]");

    create(pair, "topics_include=*&topics_include=payslips");
    pair.runSeconds(3);
    assertThat(pair.status(pair.west).toString()).contains("payroll", "payslips");
    assertThat(
            readAsUser(pair, LinkOperations.STATUS, new LinkOperations.LinkQuery(null)).toString())
        .contains("orders")
        .doesNotContain("pay");
    assertThat(readAsUser(pair, LinkOperations.PROMOTE, LINK).toString())
        .contains("orders")
        .doesNotContain("pay");
  }

  public static void aFailoverPlanHidesATopicThatOnlyTheSourceHas() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(pair.west, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER);
    pair.east.createTopic("payroll", 1, Map.of());
    create(pair, "topics_include=orders");
    ClosedCutScenes.awaitAtomicity(pair, LinkStatus.WHOLE_TRANSACTIONS);
    ClosedCutScenes.commit(pair, "a", ORDERS, new TopicPartition("payroll", 0));
    ClosedCutScenes.awaitAtomicity(pair, "outside the link: 'payroll'");

    assertThat(readAsUser(pair, LinkOperations.FAILOVER, LINK).toString())
        .contains("outside the link: [hidden]")
        .doesNotContain("payroll");
    assertThatThrownBy(() -> readAsUser(pair, LinkOperations.REVERSE, LINK))
        .hasMessageContaining("requires READ");
  }

  public static void aSideTopicAlsoNeedsTheAclsOfItsTopic() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALTER);
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.write(pair.east, "mirrored");
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    pair.write(pair.east, "saved");
    pair.failOver();
    assertThat(pair.heal().records()).isOne();
    pair.east.createTopic("rivers.diverged", 1, Map.of());
    assertThat(fetchAsUser(pair, "orders.diverged")).isEqualTo(Errors.NONE);

    for (String topic : List.of("orders", "rivers")) {
      addAcl(pair.east, USER, ResourceType.TOPIC, topic, AclOperation.READ, AclPermissionType.DENY);
    }
    assertThat(fetchAsUser(pair, "orders.diverged")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(fetchAsUser(pair, "rivers.diverged")).isEqualTo(Errors.NONE);

    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.east.apply(LinkOperations.DELETE, LINK);
    pair.east.send(AdminRequests.delete("orders"));
    pair.await(() -> TableRegistry.TOPICS.isEmpty(pair.east.cluster.image()));
    assertThat(fetchAsUser(pair, "orders.diverged")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  private static Errors fetchAsUser(LinkPair pair, String topic) {
    pair.runSeconds(1);
    var request =
        Requests.oneBatch(pair.east.topicId(topic), 0, 0, IsolationLevel.READ_UNCOMMITTED);
    var response = (FetchResponseData) sendAsUser(pair, "east1", request);
    return Errors.forCode(response.responses().getFirst().partitions().getFirst().errorCode());
  }

  private static <Q, R> R readAsUser(LinkPair pair, Operation<Q, R> operation, Q request) {
    ApiMessage response = sendAsUser(pair, "west1", KafkaTransport.read(operation, request));
    return KafkaTransport.response(operation, (DescribeConfigsResponseData) response);
  }

  private static ApiMessage sendAsUser(LinkPair pair, String host, ApiMessage request) {
    var machine = pair.clusters.world.node(SimulatedCluster.CLIENTS);
    var client =
        ClusterClient.signedIn(
            machine, machine.loops().getFirst(), USER, List.of(host + ":" + SignIn.PORT));
    return client.any().call(request, pair.clusters::await);
  }

  static LinkPair secured() {
    return secured(0);
  }

  static LinkPair secured(int sessionMs) {
    var pair = new LinkPair(securedClusters(sessionMs, Map.of()));
    pair.east.createTopic("orders", 1, Map.of());
    return pair;
  }

  static LinkedClusters securedClusters(int sessionMs, Map<String, String> more) {
    Map<String, String> settings = new TreeMap<>(more);
    settings.putAll(
        Map.of(
            "connections.max.reauth.ms",
            String.valueOf(sessionMs),
            "link.remote.east.bootstrap.servers",
            "east1:" + SignIn.PORT,
            "link.remote.east.security.protocol",
            "SASL_PLAINTEXT",
            "link.remote.east.sasl.mechanism",
            "PLAIN",
            "link.remote.east.sasl.jaas.config",
            "%s required username=%2$s password=%2$s;"
                .formatted(PlainLoginModule.class.getName(), USER)));
    return new LinkedClusters(
        2,
        Scenario.parse("faults=none nodes=1").withWorkloads(Set.of(Workload.STRANGER)),
        _ -> settings,
        List.of("east", "west"));
  }

  static void create(LinkPair pair, String options) {
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=dr&remote=east&" + options));
  }

  static AclBinding grant(
      Site site, String user, ResourceType type, String name, AclOperation operation) {
    return addAcl(site, user, type, name, operation, AclPermissionType.ALLOW);
  }

  static AclBinding addAcl(
      Site site,
      String user,
      ResourceType type,
      String name,
      AclOperation operation,
      AclPermissionType permission) {
    var acl =
        new AclBinding(
            new ResourcePattern(type, name, PatternType.LITERAL),
            new AccessControlEntry("User:" + user, "*", operation, permission));
    site.send(
        new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(acl))));
    return acl;
  }

  static void revoke(Site site, AclBinding acl) {
    site.send(
        new DeleteAclsRequestData()
            .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(acl.toFilter()))));
  }

  static List<String> principals(Site site) {
    return site.cluster.image().acls().acls().values().stream()
        .map(StandardAcl::principal)
        .toList();
  }

  static void setQuota(Site site, double rate) {
    setQuota(site, null, "producer_byte_rate", rate);
  }

  static void setQuota(Site site, String user, String key, double rate) {
    site.send(AdminRequests.setQuota("user", user, rate, key));
    assertThat(site.cluster.image().clientQuotas().isEmpty()).isFalse();
  }
}
