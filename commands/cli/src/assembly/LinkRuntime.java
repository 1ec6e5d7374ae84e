/// Builds the Java runtime of the Linux packages from the JDK that runs this file.
class LinkRuntime {
  /// All of Java SE, because plug-ins, connectors and agents use more than Millrace does.
  static final String MODULES =
      "java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jfr,"
          + "jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.net,"
          + "jdk.security.auth,jdk.security.jgss,jdk.unsupported,jdk.zipfs";

  public static void main(String[] args) throws Exception {
    String jlink = System.getProperty("java.home") + "/bin/jlink";
    String runtime = args[0];
    run("rm", "-rf", runtime);
    run(
        jlink,
        "--add-modules",
        MODULES,
        "--no-header-files",
        "--no-man-pages",
        "--output",
        runtime);
    // Speeds up starts without an AOT cache. The header layout must be the launcher's.
    run(runtime + "/bin/java", "-Xshare:dump", "-XX:+UseCompactObjectHeaders", "-Xmx128m");
  }

  static void run(String... command) throws Exception {
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IllegalStateException(
          command[0] + " failed; -Darchive.skip=true builds without packages");
    }
  }
}
