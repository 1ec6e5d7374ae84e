package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The root file system of the image. This machine's programs and JDK take the place of the base
/// image; the install script, user and entry point are those of the Containerfile.
final class Image implements AutoCloseable {
  static final Path DISTRIBUTION = Suite.basedir().resolve("../cli/target/dist").normalize();

  private static final String BASE =
      """
      mkdir -p usr/bin etc/millrace tmp run/dns var
      ln -s usr/bin usr/lib usr/lib64 .
      ln -s ../run var/run
      ln -s /run/dns/hosts etc/hosts
      echo 'hosts: files' >etc/nsswitch.conf
      ls /usr/bin | grep -Ev '^(kafka-|millrace)' | sed 's|^|/usr/base/|' | xargs ln -s -t usr/bin
      [ -e /usr/bin/nc ] || cp "$(command -v nc)" usr/bin
      cp "$0/container/server.properties" etc/millrace
      """;

  private final Path directory = Suite.scratchDirectory("image");
  private final Path root = Files.createDirectory(directory.resolve("root"));
  private final String steps = Files.readString(DISTRIBUTION.resolve("container/Containerfile"));

  Image() throws IOException {
    Program.ofSystem("sh", "dash", "-ec", BASE, DISTRIBUTION.toString())
        .in(root)
        .run()
        .expectSuccess();
    // Only one user and one group exist in the namespace, and the script assigns group 0.
    run(List.of("--gid", "0", "sh", "-c", instruction("RUN (bash .*)"))).run().expectSuccess();
  }

  private String instruction(String pattern) {
    Matcher line = Pattern.compile("(?m)^" + pattern).matcher(steps);
    assertThat(line.find()).as(pattern).isTrue();
    return line.group(1);
  }

  String entryPoint() {
    return instruction("ENTRYPOINT \\[\"(.*)\"]");
  }

  /// An empty directory that is deleted with the image.
  Path newVolume() throws IOException {
    return Files.createTempDirectory(directory, "volume");
  }

  /// @param arguments further options of bubblewrap, then a command, which becomes process 1
  Program run(List<String> arguments) {
    String jdk = System.getProperty("java.home");
    String isolation =
        "--unshare-user --unshare-pid --as-pid-1 --unshare-uts --hostname localhost"
            + " --die-with-parent --cap-drop ALL --proc /proc --dev /dev --chdir /"
            + " --ro-bind /usr/bin /usr/base --clearenv --setenv PATH /usr/bin";
    List<String> all = new ArrayList<>(List.of("--bind", root.toString(), "/"));
    all.addAll(List.of(isolation.split(" ")));
    all.addAll(List.of("--uid", instruction("USER (\\d+)"), "--setenv", "JAVA_HOME", jdk));
    all.addAll(List.of("--setenv", "LANG", instruction("ENV LANG=(.*)")));
    all.addAll(List.of("--setenv", "MILLRACE_OPTS", "-XX:TieredStopAtLevel=1"));
    for (String path :
        List.of(
            "/usr/lib",
            "/usr/lib64",
            "/etc/alternatives",
            "/etc/ssl/certs",
            "/etc/java-25-openjdk",
            jdk)) {
      all.addAll(List.of("--ro-bind-try", path, path));
    }
    // As in a container runtime. Without it, a node treats every kill as a power failure.
    all.addAll(List.of("--ro-bind", "/sys", "/sys"));
    all.addAll(List.of("--ro-bind", DISTRIBUTION.toString(), "/opt/millrace"));
    all.addAll(arguments);
    return Program.ofSystem("bwrap", "bubblewrap", all.toArray(String[]::new));
  }

  @Override
  public void close() {
    Suite.delete(directory);
  }
}
