package io.millrace.acceptance.secure;

import io.millrace.acceptance.harness.JavaBefore23;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.programs.JavaSignIn;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The programs that sign in by each mechanism they are given: the same words, the same answers.
final class SignInClient {

  private SignInClient() {}

  /// The program of one client: `kafkajs`, `Python`, or the release of a Java client.
  static Program program(String client, List<String> words) throws IOException {
    Path programs = Suite.basedir().resolve("clients");
    String main = JavaSignIn.class.getName();
    String[] all = words.toArray(String[]::new);
    return switch (client) {
      case "kafkajs" ->
          Program.ofSystem("node", "nodejs", after(programs, "kafkajs/sign-in.js", all));
      case "Python" ->
          Program.ofSystem(
              "/usr/bin/python3", "python3", after(programs, "python/sign_in.py", all));
      case "4.4" -> Program.ofJava(Suite.classPath(), main, all);
      case "4.3" -> Program.ofJava(Suite.classPathOfTheReleaseBefore(), main, all);
      case "2.8" -> JavaBefore23.program(oldJars(client), JavaSignIn.class, all);
      default -> {
        // The program's own classes come last: a class of Kafka's is among them.
        String own = JavaSignIn.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        yield Program.ofJava(oldJars(client) + File.pathSeparator + own, main, all);
      }
    };
  }

  private static String[] after(Path programs, String script, String[] words) {
    return Stream.concat(Stream.of(programs.resolve(script).toString()), Stream.of(words))
        .toArray(String[]::new);
  }

  private static String oldJars(String release) throws IOException {
    Path clients = Suite.target().resolve("clients");
    try (Stream<Path> jars = Files.walk(clients, 2, FileVisitOption.FOLLOW_LINKS)) {
      return jars.map(Path::toString)
          .filter(jar -> jar.startsWith(clients + "/" + release + ".") && jar.endsWith(".jar"))
          .collect(Collectors.joining(File.pathSeparator));
    }
  }
}
