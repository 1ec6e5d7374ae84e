package io.millrace.simulation.operator;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkOperations.LinkQuery;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Executes commands and remedies.
public final class Operator {
  /// The commands that `health` prints, and the same as steps.
  private static final Map<String, String> REMEDIES =
      new TreeMap<>(
          Map.of(
              "millrace link resume (\\S+)",
              "links/resume link=$1",
              "millrace link resume (\\S+) --accept (\\S+) --execute",
              "links/resume link=$1 accept=$2",
              "millrace link pause (\\S+)",
              "links/pause link=$1",
              "millrace config set topic ([a-z_]+) (\\S+=\\d+)",
              "incremental-alter-configs topic=$1 set=$2",
              ".* millrace config set broker default (\\S+=\\d+)",
              "alter-broker-configs set=$1",
              "(?:add replicas: )?millrace partition reassign ([a-z_]+) --replication-factor (\\d+) .*",
              "replication-factor topic=$1 factor=$2"));

  private static final Pattern CONSENT =
      Pattern.compile("pause the link and resume it with --accept ([a-z-]+)");

  private final Program program;
  private final Map<String, ClusterAccess> clusters;
  private final Model model;
  private final List<Call> calls = new ArrayList<>();
  private long startNanos;

  public Operator(Program program, Map<String, ClusterAccess> clusters, Model model) {
    this.program = program;
    this.clusters = clusters;
    this.model = model;
  }

  public static boolean managesAcls(Program program) {
    return program.has("create-acls")
        || program.has("delete-acls")
        || program.has("empty-cluster")
        || authenticates(program);
  }

  public static boolean authenticates(Program program) {
    return program.clients().stream().anyMatch(it -> it.kind() == ClientKind.GUEST)
        || program.steps().stream().anyMatch(Operator::needsPrincipal);
  }

  static boolean needsPrincipal(Step step) {
    return step.action().endsWith("-delegation-token");
  }

  /// The times of steps count from this call.
  public void start() {
    startNanos = site(Topology.ORIGIN).nanos.getAsLong();
  }

  private ClusterAccess site(String name) {
    return Objects.requireNonNull(clusters.get(name));
  }

  public void execute(Step step) {
    calls.add(new Call(program, step, site(step.cluster()), model.operator));
    calls.getLast().start();
  }

  public boolean isIdle() {
    return calls.stream().allMatch(Call::isDone);
  }

  /// Executes each remedy that is a complete command.
  ///
  /// @return the problems that it was for
  public List<HealthReport.Entry> applyRemedies(String cluster, HealthReport health) {
    List<HealthReport.Entry> treated = new ArrayList<>();
    for (HealthReport.Entry problem : health.problems()) {
      for (String command : commands(cluster, problem)) {
        REMEDIES.forEach((printed, step) -> {
          if (command.matches(printed)) {
            String[] words = command.replaceFirst(printed, step).split(" ", 2);
            // Negative ids cannot collide with the program's.
            execute(
                new Step(
                    -1 - calls.size(),
                    site(cluster).nanos.getAsLong() - startNanos,
                    cluster,
                    words[0],
                    Options.parse(words[1])));
            treated.add(problem);
          }
        });
      }
    }
    return treated;
  }

  /// Follows a reference to a link's status. After a pause, `health` asks for the resume.
  private List<String> commands(String cluster, HealthReport.Entry problem) {
    if (problem.kind().equals("link_paused")
        && site(cluster)
            .read(LinkOperations.STATUS, new LinkQuery(null))
            .toString()
            .contains("see the plan of resume")) {
      // Following a replaced or restored source is a decision, not a remedy.
      return List.of();
    }
    String link = problem.remedy().replaceFirst("^millrace link status ", "");
    if (problem.kind().equals("link_switching")
        && site(cluster).read(LinkOperations.STATUS, new LinkQuery(link)).stream()
            .anyMatch(it -> String.valueOf(it.waitingFor()).startsWith("consent to a new risk"))) {
      // Cancels the switch, as the status suggests.
      return List.of("millrace link resume " + link);
    }
    if (!link.equals(problem.remedy())
        && model.operator.mayHaveUndoneHealing(cluster)
        && pauseForConsent(site(cluster), link) instanceof String risk) {
      return List.of("millrace link resume " + link + " --accept " + risk + " --execute");
    }
    boolean needsPause =
        !link.equals(problem.remedy())
            && site(cluster).read(LinkOperations.STATUS, new LinkQuery(link)).stream()
                .anyMatch(it ->
                    it.state() == LinkState.MIRRORING
                        && it.problems().toString().contains("Pause and resume the link"));
    return needsPause
        ? List.of("millrace link pause " + link)
        : List.of(problem.remedy().split(" && "));
  }

  /// Pauses a link that waits for unreadable records.
  ///
  /// @return the risk that its status asks to accept; null if it asks for none
  private static @Nullable String pauseForConsent(ClusterAccess site, String link) {
    LinkStatus status = site.read(LinkOperations.STATUS, new LinkQuery(link)).getFirst();
    Matcher advice = CONSENT.matcher(status.problems().toString());
    if (status.state() != LinkState.MIRRORING || !advice.find()) {
      return null;
    }
    site.apply(LinkOperations.PAUSE, "pause-" + site.nanos.getAsLong(), new LinkName(link));
    return advice.group(1);
  }
}
