package io.millrace.acceptance.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A real etcd, API server and StatefulSet controller in the network namespace of a [Podman].
final class ControlPlane implements AutoCloseable {
  static final String NAMESPACE = "/api/v1/namespaces/streams";

  private static final String URL = "https://" + Podman.HOST + ":6443";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String KUBECONFIG =
      """
      current-context: test
      contexts: [{name: test, context: {cluster: test, user: test, namespace: streams}}]
      clusters: [{name: test, cluster: {server: "%s", certificate-authority: ca.pem}}]
      users: [{name: test, user: {token: test}}]
      """;

  private final Path directory = Suite.scratchDirectory("kubernetes");
  private final List<Program.Running> servers = new ArrayList<>();
  private final Podman podman;

  ControlPlane(Podman podman) {
    this.podman = podman;
  }

  void start() throws IOException {
    Certificates.create(directory, "IP:" + Podman.HOST);
    Files.writeString(directory.resolve("tokens"), "test,test,1,system:masters\n");
    Files.writeString(directory.resolve("kubeconfig"), KUBECONFIG.formatted(URL));
    serve("etcd", "etcd", "--data-dir etcd");
    serve(
        "kube-apiserver",
        "kubernetes-server",
        "--etcd-servers http://127.0.0.1:2379 --endpoint-reconciler-type none --cert-dir ."
            + " --tls-cert-file node.crt --tls-private-key-file node.key --token-auth-file tokens"
            + " --service-account-key-file node.crt --service-account-signing-key-file node.key"
            + " --service-account-issuer test --service-cluster-ip-range 10.78.0.0/24"
            + " --authorization-mode RBAC --advertise-address "
            + Podman.HOST);
    curl("/readyz", List.of("--retry", "100", "--retry-delay", "1", "--retry-all-errors"));
    serve(
        "kube-controller-manager",
        "kubernetes-server",
        "--kubeconfig kubeconfig --leader-elect=false --secure-port 0"
            + " --controllers statefulset,disruption,garbagecollector");
    send(
        "POST",
        "/api/v1/namespaces",
        "metadata: {name: streams, labels: {pod-security.kubernetes.io/enforce: restricted}}");
  }

  private void serve(String name, String condaPackage, String arguments) {
    servers.add(program(name, condaPackage, List.of(arguments.split(" "))).start());
  }

  private Program program(String name, String packageName, List<String> arguments) {
    return podman
        .onHost(Program.ofSystem(name, packageName, arguments.toArray(String[]::new)))
        .in(directory)
        .with("HOME", directory.toString())
        .with("GOGC", "400")
        .with("KUBECONFIG", "kubeconfig")
        .with("no_proxy", "*")
        .with("NO_PROXY", "*");
  }

  Path authority() {
    return directory.resolve("ca.pem");
  }

  Program.Ended helm(String... arguments) {
    return program("helm", "kubernetes-helm", List.of(arguments)).run();
  }

  JsonNode get(String path) throws IOException {
    return JSON.readTree(curl(path, List.of()));
  }

  JsonNode send(String method, String path, String yaml) throws IOException {
    String type =
        "Content-Type: application/" + (method.equals("PATCH") ? "merge-patch+json" : "json");
    String body = new YAMLMapper().readTree(yaml).toString();
    return JSON.readTree(curl(path, List.of("-X", method, "-H", type, "-d", body)));
  }

  void createSecret(String name, Map<String, String> data) throws IOException {
    var secret = Map.of("metadata", Map.of("name", name), "stringData", data);
    send("POST", NAMESPACE + "/secrets", JSON.writeValueAsString(secret));
  }

  private String curl(String path, List<String> options) {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(
        List.of(
            "-sS",
            "--fail-with-body",
            "--cacert",
            "ca.pem",
            "--oauth2-bearer",
            "test",
            URL + path));
    return program("curl", "curl", arguments).run().expectSuccess().out();
  }

  @Override
  public void close() {
    for (Program.Running server : servers) {
      server.close();
      server.handle().onExit().join();
    }
    Suite.delete(directory);
  }
}
