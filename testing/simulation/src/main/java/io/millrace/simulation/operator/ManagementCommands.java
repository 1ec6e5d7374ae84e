package io.millrace.simulation.operator;

import io.millrace.admin.api.Operation;
import io.millrace.admin.credential.CredentialOperations;
import io.millrace.admin.credential.CredentialOperations.DisconnectRequest;
import io.millrace.admin.credential.CredentialOperations.RevokeRequest;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.admin.report.ScrubStatus;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.List;

/// The changing operations of the management API.
public final class ManagementCommands {
  /// An optional argument of `links/create` in a mesh: the new list of workers.
  static final String WORKERS = "workers";

  private static final int LEASE_MS = 3_000;
  private static final Options LINK = Options.parse("link=LINK");

  private ManagementCommands() {}

  static List<Command> all() {
    return List.of(
        link(LinkOperations.FAILOVER, 6),
        link(LinkOperations.REVERSE, 5),
        link(LinkOperations.PROMOTE, 2),
        link(LinkOperations.PAUSE, 4),
        link(LinkOperations.RESUME, 3),
        link(LinkOperations.DELETE, 2),
        link(LinkOperations.DROP_LEASE, 2),
        new Command(LinkOperations.CREATE.name(), 3, LINK, ManagementCommands::create),
        new Command(
            ScrubStatus.START.name(),
            1,
            Options.parse("broker=1|2|3|99"),
            call ->
                call.apply(
                    ScrubStatus.START,
                    new ScrubStatus.ScrubTargets(List.of(call.options.integer("broker"))))),
        new Command(
            ReplicaPlan.OPERATION.name(),
            2,
            Options.parse("topic=TOPIC factor=3|3|1|0|32768"),
            call ->
                call.apply(
                    ReplicaPlan.OPERATION,
                    new ReplicaPlan.Request(call.topic(), call.options.integer("factor")))),
        new Command(
            CredentialOperations.REVOKE.name(),
            1,
            Options.parse("serial=0A1B|0A1B|FF|not-hexadecimal"),
            call ->
                call.apply(
                    CredentialOperations.REVOKE,
                    new RevokeRequest(
                        call.options.text("serial"), "CN=ca", "CN=app", true, List.of()))),
        new Command(
            CredentialOperations.DISCONNECT.name(),
            1,
            Options.parse("user=removed"),
            call ->
                call.apply(
                    CredentialOperations.DISCONNECT,
                    new DisconnectRequest(call.options.text("user"), List.of()))));
  }

  private static void create(Call call) {
    Topology.Edge link = call.program.topology().link(call.options.text("link"));
    LinkSpec spec = spec(call.program, link, call.step.cluster());
    call.apply(
        LinkOperations.CREATE,
        call.options.has(WORKERS)
            ? spec.withMesh(
                spec.regions(),
                List.of(call.options.text(WORKERS).split(",")),
                spec.groupsExclude())
            : spec);
  }

  private static Command link(Operation<LinkName, ?> operation, int weight) {
    return new Command(
        operation.name(),
        weight,
        LINK,
        call ->
            call.apply(
                operation, new LinkName(call.options.text("link"), accepted(operation, call))));
  }

  public static LinkSpec spec(Program program, Topology.Edge link, String mirror) {
    boolean prefixed = program.topology() == Topology.PREFIXED;
    boolean mesh = program.topology() == Topology.MESH;
    boolean copiesAccess = !mesh && program.origin().equals(Topology.ORIGIN);
    List<String> views = mesh ? List.of("*-" + Words.of(ClientKind.REGIONAL_CONSUMER)) : List.of();
    // A link can name only existing topics.
    String wildcard = program.has(Step.ADD_TOPICS) ? "*" : "";
    var spec =
        new LinkSpec(
            link.name(),
            link.peerOf(mirror),
            program.topicNames().stream().map(it -> it + wildcard).toList(),
            // A report stays incomplete while only the former primary has a selected topic.
            wildcard.isEmpty() ? List.of() : List.of("*" + Program.SharedTopic.RESTORED + "*"),
            List.of(),
            views,
            List.of(),
            prefixed ? link.peerOf(mirror) + "." : null,
            copiesAccess && !prefixed && Operator.managesAcls(program),
            copiesAccess && program.has("alter-client-quotas"),
            null,
            null,
            null,
            mesh ? program.topology().clusters().stream().sorted().toList() : List.of(),
            List.of());
    return program.topology() == Topology.LEASE ? spec.withLease(Topology.WITNESS, LEASE_MS) : spec;
  }

  /// In a disaster, the operator takes the risks of a failover.
  private static List<String> accepted(Operation<LinkName, ?> operation, Call call) {
    if (call.options.has("accept")) {
      return List.of(call.options.text("accept"));
    }
    return operation.equals(LinkOperations.FAILOVER)
        ? List.of("loses-records", "two-writers", "weakens-guarantee")
        : call.program.topology() == Topology.TWO_WAY ? List.of("loses-offsets") : List.of();
  }
}
