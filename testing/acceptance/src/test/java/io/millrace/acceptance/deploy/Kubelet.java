package io.millrace.acceptance.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Takes the place of the scheduler and the kubelets. It works only while a test waits in [#until].
final class Kubelet implements AutoCloseable {
  private static final String PODS = ControlPlane.NAMESPACE + "/pods/";
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /// Pods that are not started for now.
  final Set<String> pending = new HashSet<>();

  /// Called with a pod's name between its stop hook and SIGTERM.
  Consumer<String> beforeStop = _ -> {};

  private final ControlPlane api;
  private final Podman podman;
  private final PodNames names;
  private final Map<String, Pod> running = new TreeMap<>();
  private final Map<String, Path> claims = new HashMap<>();

  Kubelet(ControlPlane api, Podman podman, PodNames names) {
    this.api = api;
    this.podman = podman;
    this.names = names;
  }

  Container container(String pod) {
    return running.get(pod).container();
  }

  Set<String> pods() {
    return Set.copyOf(running.keySet());
  }

  /// Kills a pod and deletes it, so that its StatefulSet creates a new one.
  void kill(String pod) throws IOException {
    Pod process = running.remove(pod);
    if (process != null) {
      process.close();
    }
    api.send("DELETE", PODS + pod, "gracePeriodSeconds: 0");
  }

  void loseVolume(String pod) {
    claims.remove(pod);
  }

  /// Waits until all pods of a StatefulSet are up to date and ready.
  void awaitRollout(String name) {
    until(
        "the rollout of " + name,
        () -> {
          JsonNode set = api.get("/apis/apps/v1/namespaces/streams/statefulsets/" + name);
          JsonNode replicas = set.at("/spec/replicas");
          return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
              && set.at("/status/updatedReplicas").equals(replicas)
              && set.at("/status/readyReplicas").equals(replicas)
              && IntStream.range(0, replicas.asInt())
                  .mapToObj(ordinal -> running.get(name + "-" + ordinal))
                  .allMatch(pod -> pod != null && pod.isReady());
        });
  }

  /// A roll restarts the pods one by one, so the deadline grows with their number.
  void until(String what, Callable<Boolean> condition) {
    Duration patience = Duration.ofMinutes(3 + running.size());
    try {
      Await.until(what, patience, PERIOD, () -> syncAndTest(condition), held -> held);
    } catch (AssertionError e) {
      running.forEach((name, pod) -> System.err.println(name + ":\n" + pod.container().log()));
      throw e;
    }
  }

  private boolean syncAndTest(Callable<Boolean> condition) throws Exception {
    for (JsonNode manifest : api.get(PODS).get("items")) {
      sync(manifest.at("/metadata/name").asText(), manifest);
    }
    return condition.call();
  }

  private void sync(String name, JsonNode manifest) throws IOException {
    Pod pod = running.get(name);
    if (pod == null) {
      if (!pending.contains(name)) {
        start(name);
      }
    } else if (!manifest.get("metadata").has("deletionTimestamp")) {
      String ready = pod.isReady() ? "True" : "False";
      if (!manifest.at("/status/phase").asText().equals("Running")
          || !manifest.at("/status/conditions/0/status").asText().equals(ready)) {
        String status = "status: {phase: Running, conditions: [{type: Ready, status: '%s'}]}";
        api.send("PATCH", PODS + name + "/status", status.formatted(ready));
      }
    } else if (pod.hasFinishedPreStop()) {
      beforeStop.accept(name);
      pod.container().stop();
      kill(name);
    }
  }

  /// Pod N runs on `node-N`.
  private void start(String name) throws IOException {
    String node = "node" + name.substring(name.lastIndexOf('-'));
    String binding = "{metadata: {name: %s}, target: {name: %s}}";
    api.send("POST", PODS + name + "/binding", binding.formatted(name, node));
    claims.putIfAbsent(name, podman.newVolume());
    running.put(name, new Pod(api, podman, names, api.get(PODS + name), claims.get(name)));
  }

  @Override
  public void close() {
    running.values().forEach(Pod::close);
  }
}
