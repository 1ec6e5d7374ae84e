package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static io.millrace.simulation.scene.LinkSecurityScenes.USER;
import static io.millrace.simulation.scene.LinkSecurityScenes.addAcl;
import static io.millrace.simulation.scene.LinkSecurityScenes.create;
import static io.millrace.simulation.scene.LinkSecurityScenes.grant;
import static io.millrace.simulation.scene.LinkSecurityScenes.principals;
import static io.millrace.simulation.scene.LinkSecurityScenes.revoke;
import static io.millrace.simulation.scene.LinkSecurityScenes.secured;
import static io.millrace.simulation.scene.LinkSecurityScenes.setQuota;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.plan.Risk;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/// Permissions and credentials that change while a link exists.
public final class LinkPermissionScenes {
  private LinkPermissionScenes() {}

  public static void revocationsInEitherClusterSurviveAnOutage() {
    LinkPair pair = trusted();
    AclBinding copied = grant(pair.east, "copied", ResourceType.TOPIC, "orders", AclOperation.READ);
    AclBinding old = grant(pair.east, "old", ResourceType.TOPIC, "orders", AclOperation.READ);
    AclBinding both = grant(pair.east, "both", ResourceType.TOPIC, "orders", AclOperation.READ);
    grant(pair.west, "both", ResourceType.TOPIC, "orders", AclOperation.READ);
    setQuota(pair.east, 1e6);
    create(pair, "acls=true&quotas=true");
    pair.runSeconds(3);
    pair.clusters.isolate(pair.east);
    grant(pair.east, "late", ResourceType.TOPIC, "orders", AclOperation.READ);
    revoke(pair.east, old);
    pair.failOver();
    revoke(pair.west, copied);
    revoke(pair.west, both);
    setQuota(pair.west, 2e6);
    var quotas = pair.west.cluster.image().clientQuotas();

    pair.heal();
    pair.await(() -> pair.status(pair.east).problems().toString().contains("User:old"));
    pair.reverseTo(pair.east);
    pair.runSeconds(7);

    for (Site site : pair.clusters.sites()) {
      assertThat(principals(site)).containsOnly("User:" + USER, "User:late");
      assertThat(site.cluster.image().clientQuotas()).isEqualTo(quotas);
    }
  }

  public static void aClusterThatReturnsEmptyHasRevokedNothing() {
    LinkPair pair = trusted();
    grant(pair.east, "bob", ResourceType.TOPIC, "orders", AclOperation.READ);
    create(pair, "acls=true");
    pair.runSeconds(3);
    pair.restartEmpty(pair.east);
    trust(pair.east);
    pair.awaitProblem(pair.west, "has lost its data");
    pair.failOver();
    LinkPair.applyWithConsent(pair.west, LinkOperations.RESUME, LINK, "unknown");

    pair.await(() -> principals(pair.east).contains("User:bob"));
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).toString()).doesNotContain("revoked");
  }

  public static void aTopicThatAnotherUsersAclHidesIsReported() {
    var pair =
        new LinkPair(
            LinkSecurityScenes.securedClusters(
                0, Map.of("allow.everyone.if.no.acl.found", "true")));
    pair.east.createTopic("orders", 1, Map.of());
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).toString())
        .doesNotContain("whole filter");

    grant(pair.east, "other", ResourceType.TOPIC, "orders", AclOperation.READ);

    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).toString())
        .contains("DESCRIBE on orders");
  }

  public static void topicsThatTheLinkCannotSeeAreReported() {
    LinkPair pair = secured();
    grant(pair.east, USER, ResourceType.TOPIC, "orders", AclOperation.ALL);
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).toString())
        .contains("cannot see the whole filter");
    assertThat(
            pair.west
                .read(LinkOperations.CREATE, LinkSpec.of("dr", "east", List.of("orders")))
                .toString())
        .doesNotContain("whole filter");

    grant(pair.east, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).toString()).contains("cannot verify");

    grant(pair.east, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
    addAcl(
        pair.east, "other", ResourceType.TOPIC, "orders", AclOperation.ALL, AclPermissionType.DENY);
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).toString())
        .doesNotContain("whole filter");

    pair.west.apply(LinkOperations.CREATE, SPEC);
    addAcl(
        pair.east, USER, ResourceType.TOPIC, "payroll", AclOperation.ALL, AclPermissionType.DENY);
    pair.await(() -> pair.status(pair.west).problems().toString().contains("DESCRIBE on payroll"));
  }

  public static void credentialsChangeWithoutARestartAndTheWayBackIsChecked() {
    LinkPair pair = trusted();
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.awaitEqual(ORDERS);
    var west = new SiteAdmin(pair.clusters, pair.west);
    for (String key :
        List.of("east.bootstrap.servers", "east.sasl.jaas.config", "north.sasl.jaas.config")) {
      assertThat(west.set(ConfigResource.Type.BROKER, "", "link.remote." + key, "west1:9092"))
          .isNotEqualTo(Errors.NONE);
    }

    setPassword(west, "wrong");
    pair.await(() -> pair.status(pair.west).problems().toString().contains("Cannot reach"));
    assertThat(
            pair.east
                .read(LinkOperations.CREATE, LinkSpec.of("back", "west", List.of("none-*")))
                .toString())
        .contains("could not mirror this cluster");

    pair.restartLeader(pair.east);
    setPassword(west, USER);
    pair.write(pair.east, "a");
    pair.awaitEqual(ORDERS);
  }

  public static void theStatusReportsAWayBackThatNoLongerWorks() {
    LinkPair pair = trusted();
    pair.west.apply(LinkOperations.CREATE, SPEC);
    pair.reverseTo(pair.west);
    pair.runSeconds(3);
    var west = new SiteAdmin(pair.clusters, pair.west);

    setPassword(west, "expired");
    pair.runSeconds(30);
    pair.await(() -> pair.status(pair.east).problems().toString().contains("could not mirror"));

    setPassword(west, USER);
    pair.await(() -> pair.status(pair.east).problems().isEmpty());
  }

  public static void plansNameMissingGroupsAndUsersAndDeletedUsers() {
    LinkPair pair = trusted();
    grant(pair.east, USER, ResourceType.GROUP, "*", AclOperation.DESCRIBE);
    new SiteAdmin(pair.clusters, pair.east).commit("reports", ORDERS, 0);
    addUser(pair.east, "shop");
    pair.clusters.sites().forEach(site -> addUser(site, "former"));
    create(pair, "groups_exclude=reports");
    pair.runSeconds(3);
    pair.clusters.isolate(pair.east);
    pair.restartLeader(pair.west);
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).review().risks())
        .map(Risk::resource)
        .contains("group reports", "user shop")
        .doesNotContain("user former");

    pair.failOver();
    deleteUser(pair.west, "former");
    pair.heal();
    assertThatThrownBy(() -> pair.reverseTo(pair.east)).hasMessageContaining("exposes-data");
    deleteUser(pair.east, "former");
    pair.reverseTo(pair.east);
  }

  private static void addUser(Site site, String name) {
    site.send(
        new AlterUserScramCredentialsRequestData()
            .setUpsertions(
                List.of(
                    new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                        .setName(name)
                        .setMechanism((byte) 1)
                        .setIterations(4096)
                        .setSalt(new byte[16])
                        .setSaltedPassword(new byte[32]))));
  }

  private static void deleteUser(Site site, String name) {
    site.send(
        new AlterUserScramCredentialsRequestData()
            .setDeletions(
                List.of(
                    new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                        .setName(name)
                        .setMechanism((byte) 1))));
  }

  private static void setPassword(SiteAdmin site, String password) {
    String jaas =
        "%s required username=%s password=%s;"
            .formatted(PlainLoginModule.class.getName(), USER, password);
    assertThat(site.set(ConfigResource.Type.BROKER, "", "link.remote.east.sasl.jaas.config", jaas))
        .isEqualTo(Errors.NONE);
  }

  private static LinkPair trusted() {
    LinkPair pair = secured();
    trust(pair.east);
    return pair;
  }

  private static void trust(Site site) {
    grant(site, USER, ResourceType.TOPIC, "*", AclOperation.ALL);
    grant(site, USER, ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL);
  }
}
