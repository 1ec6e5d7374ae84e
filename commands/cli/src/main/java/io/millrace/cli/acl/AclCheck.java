package io.millrace.cli.acl;

import io.millrace.admin.acl.AccessQuery;
import io.millrace.admin.acl.AclWords;
import io.millrace.admin.acl.Verdict;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.client.Futures;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace acl check`.
@Command(
    name = "check",
    description = {
      "Check whether a user is authorized, and show the deciding ACLs. Exits with 1 if not.",
      "The broker's authorizer decides, so super users count."
    })
final class AclCheck extends AdminCommand {

  @Parameters(index = "0", paramLabel = "USER", description = "The principal.")
  String user = "";

  @Parameters(
      index = "1",
      paramLabel = "OPERATION",
      description = "Comma-separated: read, write, …, producer or consumer.")
  String operations = "";

  @Parameters(
      index = "2..*",
      arity = "1..*",
      paramLabel = "RESOURCE",
      description = "One or more of: topic NAME, group NAME, transactional-id NAME, cluster.")
  List<String> resources = List.of();

  @Option(names = "--host", paramLabel = "ADDRESS", description = "The client's IP address.")
  String host = AclWords.ANYWHERE;

  AclCheck(Console console) {
    super(console);
  }

  @Override
  protected void check() {
    AclWords.principal(user);
    if (AclWords.host(host).contains("/")) {
      throw CommandFailure.usage("specify only one client address", "for example: --host 10.0.0.7");
    }
    for (ResourcePattern resource : asked()) {
      AclWords.operations(operations, resource.resourceType());
      if (resource.patternType() != PatternType.LITERAL || resource.name().equals("*")) {
        throw CommandFailure.usage(
            "check takes whole names, not " + AclText.resource(resource),
            "ACLs for many names: millrace acl list");
      }
    }
  }

  private List<ResourcePattern> asked() {
    return AclWords.resources(resources, new Naming()::pattern);
  }

  @Override
  protected int run(Admin admin) {
    String principal = AclWords.principal(user);
    String from = AclWords.host(host);
    Collection<AclBinding> acls = Acls.all(admin);
    boolean allowed = true;
    boolean authoritative = true;
    for (ResourcePattern resource : asked()) {
      for (AclOperation operation : AclWords.operations(operations, resource.resourceType())) {
        var query =
            new AccessQuery(
                principal,
                AclWords.word(operation),
                AclWords.word(resource.resourceType()),
                resource.name(),
                from.equals(AclWords.ANYWHERE) ? null : from);
        Verdict verdict = query.match(acls);
        try {
          var management = new ManagementClient(admin, client.timeoutSeconds() * 1_000);
          verdict =
              verdict.withDecision(
                  Futures.get(management.read(AccessQuery.OPERATION, query)).allowed());
        } catch (InvalidTopicException
            | UnknownTopicOrPartitionException
            | TopicAuthorizationException _) {
          // Apache Kafka and earlier releases take the operation's path for a topic name.
          authoritative = false;
        }
        allowed &= verdict.isAllowed();
        print(principal, operation, resource, verdict);
      }
    }
    if (!allowed && !authoritative && !json.wanted()) {
      console.note("This cluster reports only ACLs. Super users are allowed regardless.");
    }
    return allowed ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(
      String principal, AclOperation operation, ResourcePattern resource, Verdict verdict) {
    if (json.wanted()) {
      console.json(
          Json.object(
              "user", principal,
              "operation", AclWords.word(operation),
              "type", AclWords.word(resource.resourceType()),
              "name", resource.name(),
              "result", AclWords.word(verdict.outcome()),
              "by", verdict.by().stream().map(AclText::json).toList(),
              "other_hosts", verdict.elsewhere().stream().map(AclText::json).toList()));
      return;
    }
    String what = principal + " " + AclWords.word(operation) + " " + AclText.resource(resource);
    console.line(
        switch (verdict.outcome()) {
          case ALLOWED ->
              "allowed  "
                  + what
                  + (verdict.by().isEmpty() ? ": a super user, or allowed by default" : "");
          case DENIED -> "denied  " + what;
          case NOT_ALLOWED -> "not allowed  " + what + ": no ACL allows it";
          case NO_ACL ->
              "not allowed  "
                  + what
                  + ": no ACL matches; allowed only if the nodes set allow.everyone.if.no.acl.found=true";
        });
    AclText.lines(verdict.by()).forEach(line -> console.line("  by: " + line));
    AclText.lines(verdict.elsewhere()).forEach(line -> console.line("  but: " + line));
  }
}
