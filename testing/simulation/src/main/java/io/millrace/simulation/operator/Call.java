package io.millrace.simulation.operator;

import static io.millrace.simulation.client.Requests.error;
import static io.millrace.simulation.program.Step.MS;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.link.LinkPlan;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.model.Attempt;
import io.millrace.simulation.model.OperatorHistory;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One execution of a command, with its own connections. The change is sent at most once.
public final class Call {
  private static final int TIMEOUT_MS = 10_000;
  private static final int LOOKUP_ATTEMPTS = 20;

  /// A remedy, which has a negative id, may lower the settings of a protected topic.
  private static final List<String> REMEDY_CONSENT = List.of("weakens-guarantee");

  /// Retriable errors that nevertheless prove that nothing was changed.
  private static final Set<Errors> DEFINITE =
      EnumSet.of(
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.ELECTION_NOT_NEEDED,
          Errors.PREFERRED_LEADER_NOT_AVAILABLE,
          Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);

  /// The errors of a command that a broker has forwarded again after its first attempt succeeded.
  private static final Map<String, Set<Errors>> AFTER_RETRY =
      Map.of(
          "create-topics", EnumSet.of(Errors.TOPIC_ALREADY_EXISTS),
          "delete-topics", EnumSet.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_ID),
          "create-partitions", EnumSet.of(Errors.INVALID_PARTITIONS),
          "alter-partition-reassignments", EnumSet.of(Errors.NO_REASSIGNMENT_IN_PROGRESS));

  /// A quicker response has not been through the forwarder's backoff.
  private static final long MIN_RETRY_NANOS = 20 * MS;

  final Program program;
  final Step step;
  final Options options;
  final ClusterClient client;
  private final OperatorHistory history;
  private final Timeline timeline;
  private final Clock clock;
  private int lookups;
  private boolean done;

  Call(Program program, Step step, ClusterAccess cluster, OperatorHistory history) {
    this.program = program;
    this.step = step;
    this.options = step.options();
    this.history = history;
    this.timeline = cluster.timeline;
    World machine = cluster.machine;
    this.clock = machine.clock();
    EventLoop loop = machine.loops().getFirst();
    this.client =
        Operator.needsPrincipal(step)
            ? ClusterClient.signedIn(machine, loop, SignIn.CONTRACTOR, cluster.signInListeners())
            : new ClusterClient(
                machine,
                loop,
                ClientConsent.accepting(
                    "step-" + step.id(), step.id() < 0 ? REMEDY_CONSENT : List.of()),
                cluster.bootstrap,
                TIMEOUT_MS);
  }

  void start() {
    client.loop().execute(() -> Command.named(step.action()).execution().accept(this));
  }

  boolean isDone() {
    return done;
  }

  String topic() {
    return localName(options.text("topic"));
  }

  private String localName(String topic) {
    return program.topology().localName(step.cluster(), topic);
  }

  String group() {
    return options.text("group");
  }

  /// The partition in the arguments, or the one that the group consumes.
  TopicPartition partition() {
    return options.has("group")
        ? program.clients().stream()
            .filter(it -> it.name().equals(group()))
            .map(it -> new TopicPartition(localName(it.topic()), it.kind().input()))
            .findFirst()
            .orElse(new TopicPartition(localName(program.topicNames().getFirst()), 0))
        : new TopicPartition(topic(), options.integer("partition"));
  }

  /// Sends one of Kafka's requests to the broker that is responsible for it.
  void send(Function<Call, ApiMessage> builder) {
    client.refresh(
        program.topicNames().stream().map(this::localName).toList(),
        _ -> {
          ApiMessage request = builder.apply(this);
          ApiKeys api = ApiKeys.forId(request.apiKey());
          if (options.has("group")) {
            sendToCoordinator(api, request);
          } else if (api == ApiKeys.DELETE_RECORDS && client.leader(partition()) >= 0) {
            client.broker(client.leader(partition())).send(api, request, track(null));
          } else {
            client.toAny(api, request, track(null));
          }
        });
  }

  /// The first lookup in a cluster only creates the offsets topic.
  private void sendToCoordinator(ApiKeys api, ApiMessage request) {
    client.toAny(
        ApiKeys.FIND_COORDINATOR,
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group())),
        response -> {
          if (error(response) == Errors.NONE) {
            new CoordinatorLink(client, group()).send(api, request, TIMEOUT_MS * MS, track(null));
          } else {
            retryLookup(() -> sendToCoordinator(api, request), "no coordinator");
          }
        });
  }

  /// Calls a read operation. The command ends if that fails.
  <Q, R> void read(Operation<Q, R> operation, Q request, Consumer<R> then) {
    client.toAny(
        ApiKeys.DESCRIBE_CONFIGS,
        KafkaTransport.read(operation, request),
        response -> {
          if (response instanceof DescribeConfigsResponseData data && error(data) == Errors.NONE) {
            then.accept(KafkaTransport.response(operation, data));
          } else {
            finish("no " + operation.name());
          }
        });
  }

  /// Reads the plan, and then applies the change, as `--execute` does.
  <Q> void apply(Operation<Q, ?> operation, Q request) {
    WireClient broker = client.any();
    broker.send(
        ApiKeys.DESCRIBE_CONFIGS,
        KafkaTransport.read(operation, request),
        response -> {
          if (!(response instanceof DescribeConfigsResponseData data)) {
            retryLookup(() -> apply(operation, request), "no response");
            return;
          }
          if (error(data) != Errors.NONE) {
            finish("no plan: " + data.results().getFirst().errorMessage());
            return;
          }
          Object plan = KafkaTransport.response(operation, data);
          LinkPlan linkPlan = plan instanceof LinkPlan it ? it : null;
          if (linkPlan != null) {
            timeline.tell(
                "operator",
                step
                    + " plans "
                    + linkPlan.from()
                    + " to "
                    + linkPlan.to()
                    + " "
                    + (linkPlan.assessment() == null ? linkPlan.steps() : linkPlan.assessment()));
          }
          broker.send(
              ApiKeys.INCREMENTAL_ALTER_CONFIGS,
              KafkaTransport.change(operation, "step-" + step.id(), ApiJson.write(request)),
              track(linkPlan));
        });
  }

  private Consumer<@Nullable ApiMessage> track(@Nullable LinkPlan plan) {
    Attempt attempt = history.sent(step, plan);
    long sentNanos = clock.nanos();
    return response -> {
      Errors error = error(response);
      history.ended(attempt, response != null);
      if (response != null && error == Errors.NONE) {
        history.accepted(attempt, response);
      } else if (changedNothing(error, clock.nanos() - sentNanos)) {
        history.refused(attempt);
      }
      finish(error == Errors.NONE ? "accepted" : error.name());
    };
  }

  private boolean changedNothing(Errors error, long elapsedNanos) {
    if (elapsedNanos >= MIN_RETRY_NANOS
        && AFTER_RETRY.getOrDefault(step.action(), Set.of()).contains(error)) {
      return false;
    }
    return DEFINITE.contains(error)
        || !(error.exception() instanceof RetriableException
            || error == Errors.UNKNOWN_SERVER_ERROR);
  }

  private void retryLookup(Runnable lookup, String failure) {
    if (++lookups < LOOKUP_ATTEMPTS) {
      client.later(lookup);
    } else {
      finish(failure);
    }
  }

  private void finish(String outcome) {
    done = true;
    timeline.tell("operator", step + ": " + outcome);
  }
}
