package io.millrace.admin.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;

/// What `acl check` tells is what Kafka's authorizer does.
class VerdictTest {
  private static final List<AclOperation> OPERATIONS =
      List.of(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DESCRIBE,
          AclOperation.ALTER_CONFIGS,
          AclOperation.DESCRIBE_CONFIGS,
          AclOperation.ALL);
  private static final List<String> HOSTS = List.of("*", "10.0.0.7", "10.0.0.0/8", "192.168.0.1");

  @Test
  void agreesWithKafkasAuthorizer() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      Set<AclBinding> acls = new LinkedHashSet<>();
      for (int i = random.nextInt(5); i >= 0; i--) {
        acls.add(acl(random));
      }
      try (var authorizer = new StandardAuthorizer()) {
        authorizer.configure(Map.of("node.id", "1"));
        Plugin.wrapInstance(authorizer, new Metrics(), "authorizer.class.name");
        acls.forEach(acl -> authorizer.addAcl(Uuid.randomUuid(), StandardAcl.fromAclBinding(acl)));
        authorizer.completeInitialLoad();
        for (AclOperation operation : OPERATIONS.subList(0, 5)) {
          var topic = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
          AuthorizationResult kafka =
              authorizer
                  .authorize(new Alice(), List.of(new Action(operation, topic, 1, true, true)))
                  .getFirst();

          Verdict verdict = Verdict.of(acls, "User:alice", operation, topic, "10.0.0.7");

          assertThat(verdict.outcome() == Verdict.Outcome.ALLOWED)
              .as("seed %s: %s, %s", seed, operation, acls)
              .isEqualTo(kafka == AuthorizationResult.ALLOWED);
        }
      }
    }
  }

  private static AclBinding acl(Random random) {
    ResourcePattern pattern =
        one(
            random,
            List.of(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED),
                new ResourcePattern(ResourceType.TOPIC, "others", PatternType.LITERAL),
                new ResourcePattern(ResourceType.GROUP, "orders", PatternType.LITERAL)));
    return new AclBinding(
        pattern,
        new AccessControlEntry(
            one(random, List.of("User:alice", "User:*", "User:bob")),
            one(random, HOSTS),
            one(random, OPERATIONS),
            one(random, List.of(AclPermissionType.ALLOW, AclPermissionType.DENY))));
  }

  private static <T> T one(Random random, List<T> of) {
    return of.get(random.nextInt(of.size()));
  }

  @Test
  void whereNoAddressIsNamedThoseOfSingleOnesAreTold() {
    var topic = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
    var everywhere =
        new AclBinding(
            topic,
            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
    var notFromThere =
        new AclBinding(
            topic,
            new AccessControlEntry(
                "User:alice", "10.0.0.0/8", AclOperation.ALL, AclPermissionType.DENY));

    assertThat(
            Verdict.of(
                List.of(everywhere, notFromThere), "User:alice", AclOperation.READ, topic, "*"))
        .isEqualTo(
            new Verdict(Verdict.Outcome.ALLOWED, List.of(everywhere), List.of(notFromThere)));
  }

  /// Her request, from 10.0.0.7.
  private static final class Alice implements AuthorizableRequestContext {
    @Override
    public String listenerName() {
      return "SSL";
    }

    @Override
    public SecurityProtocol securityProtocol() {
      return SecurityProtocol.SSL;
    }

    @Override
    public KafkaPrincipal principal() {
      return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice");
    }

    @Override
    public InetAddress clientAddress() {
      return InetAddress.ofLiteral("10.0.0.7");
    }

    @Override
    public int requestType() {
      return 0;
    }

    @Override
    public int requestVersion() {
      return 0;
    }

    @Override
    public String clientId() {
      return "";
    }

    @Override
    public int correlationId() {
      return 0;
    }
  }
}
