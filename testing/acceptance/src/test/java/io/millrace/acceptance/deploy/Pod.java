package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs a pod's specification as a podman container, with its probes and its stop hook.
final class Pod implements AutoCloseable {
  private final ControlPlane api;
  private final JsonNode manifest;
  private final JsonNode spec;
  private final Podman podman;
  private final String address;
  private final Container container;
  private Program.Running preStop;
  private boolean started;
  private long readyUntilNanos = System.nanoTime();

  /// @param claim the directory of its persistent volume
  Pod(ControlPlane api, Podman podman, PodNames names, JsonNode manifest, Path claim)
      throws IOException {
    this.api = api;
    this.podman = podman;
    this.manifest = manifest;
    spec = manifest.at("/spec/containers/0");
    String service = manifest.at("/spec/subdomain").asText();
    assertThat(object("services", service).at("/spec/publishNotReadyAddresses").asBoolean())
        .isTrue();
    String domain = service + ".streams.svc.cluster.local";
    address = names.add(manifest.at("/spec/hostname").asText() + "." + domain);
    names.resolve(domain, address);
    JsonNode user = manifest.at("/spec/securityContext");
    container =
        new Container(
            podman,
            "--ip=" + address,
            "--hostname=localhost",
            "--dns=127.0.0.1",
            "--no-hosts",
            "--volume=" + names.file() + ":/etc/hosts:ro",
            "--user=" + user.get("runAsUser") + ":" + user.get("runAsGroup"),
            "--memory=" + spec.at("/resources/limits/memory").asText().replace("i", ""),
            "--cap-drop=" + spec.at("/securityContext/capabilities/drop/0").asText(),
            "--read-only=" + spec.at("/securityContext/readOnlyRootFilesystem"),
            "--read-only-tmpfs=false");
    setVariables();
    Map<JsonNode, Path> volumes = new HashMap<>();
    for (JsonNode volume : manifest.at("/spec/volumes")) {
      volumes.put(
          volume.get("name"),
          volume.has("persistentVolumeClaim") ? claim : fill(podman.newVolume(), volume));
    }
    for (JsonNode mount : spec.get("volumeMounts")) {
      container.mount(volumes.get(mount.get("name")), mount.get("mountPath").asText());
    }
    container.options("--entrypoint=" + spec.get("command")).start(spec.get("image").asText());
  }

  private void setVariables() {
    container.with("KUBERNETES_SERVICE_HOST", Podman.HOST).with("KUBERNETES_SERVICE_PORT", "6443");
    for (JsonNode variable : spec.get("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      container.with(
          variable.get("name").asText(),
          switch (field) {
            case "" -> variable.path("value").asText();
            case "status.hostIP" -> Podman.HOST;
            default -> manifest.at("/" + field.replace('.', '/')).asText();
          });
    }
  }

  private Path fill(Path directory, JsonNode volume) throws IOException {
    if (volume.has("configMap")) {
      JsonNode files = object("configmaps", volume.at("/configMap/name").asText()).get("data");
      for (var file : files.properties()) {
        Files.writeString(directory.resolve(file.getKey()), file.getValue().asText())
            .toFile()
            .setExecutable((volume.at("/configMap/defaultMode").asInt() & 1) != 0);
      }
    } else if (volume.has("secret")) {
      JsonNode files = object("secrets", volume.at("/secret/secretName").asText()).get("data");
      for (var file : files.properties()) {
        Files.write(directory.resolve(file.getKey()), file.getValue().binaryValue());
      }
    } else if (volume.has("projected")) {
      String account = "/serviceaccounts/" + manifest.at("/spec/serviceAccountName").asText();
      JsonNode token = api.send("POST", ControlPlane.NAMESPACE + account + "/token", "spec: {}");
      Files.writeString(directory.resolve("token"), token.at("/status/token").asText());
      Files.copy(api.authority(), directory.resolve("ca.crt"));
    }
    return directory;
  }

  private JsonNode object(String kind, String name) throws IOException {
    return api.get(ControlPlane.NAMESPACE + "/" + kind + "/" + name);
  }

  Container container() {
    return container;
  }

  /// Fails if the container has exited, or if a kubelet would restart it.
  boolean isReady() {
    assertThat(container.isAlive()).as(container::log).isTrue();
    if (!started && probe("startupProbe")) {
      started = true;
      assertThat(probe("livenessProbe")).isTrue();
    }
    if (System.nanoTime() - readyUntilNanos < 0) {
      return true;
    }
    boolean ready = started && probe("readinessProbe");
    if (ready) {
      long period = spec.at("/readinessProbe/periodSeconds").asLong();
      readyUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(period);
    }
    return ready;
  }

  private boolean probe(String name) {
    JsonNode get = spec.get(name).get("httpGet");
    String url = "http://" + address + ":" + get.get("port") + get.get("path").asText();
    return podman
            .onHost(Program.ofSystem("curl", "curl", "-fs", "-m", "5", "--noproxy", "*", url))
            .run()
            .exitCode()
        == 0;
  }

  /// Starts the hook at the first call.
  boolean hasFinishedPreStop() {
    if (preStop == null) {
      preStop = container.exec(Container.words(spec.at("/lifecycle/preStop/exec/command"))).start();
    }
    if (preStop.isAlive()) {
      return false;
    }
    preStop.awaitEnd(Await.PATIENCE).expectSuccess();
    return true;
  }

  @Override
  public void close() {
    if (preStop != null) {
      preStop.close();
    }
    container.close();
  }
}
