package io.millrace.acceptance.parity;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.parity.Observation.Kind;
import io.millrace.acceptance.parity.Scenario.Library;
import io.millrace.acceptance.parity.Scenario.Security;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The program that runs the Java clients of a [Workload], each on a thread.
final class JavaClients {
  private static volatile int phase;

  private JavaClients() {}

  static void main(String[] args) throws IOException {
    Workload workload = new ObjectMapper().readValue(new File(args[0]), Workload.class);
    Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    workload.producers().stream()
        .filter(spec -> spec.library() == Library.JAVA)
        .forEach(spec -> Thread.ofPlatform().start(new JavaProducer(workload, spec)));
    for (GroupSpec spec : workload.groups()) {
      for (int i = 0; spec.library() == Library.JAVA && i < spec.members(); i++) {
        Thread.ofPlatform().start(new JavaMember(workload, spec, i));
      }
    }
    while (true) {
      phase = Integer.parseInt(Files.readString(Path.of(workload.phaseFile())));
      pause(100);
    }
  }

  static int phase() {
    return phase;
  }

  static Map<String, Object> settings(Workload workload, String name) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", workload.bootstrap());
    settings.put("client.id", name);
    // With the default of five minutes, no run would see a new topic or partition.
    settings.put("metadata.max.age.ms", 5_000);
    settings.put("security.protocol", workload.security().name());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", workload.ca());
    if (workload.security() == Security.SASL_SSL) {
      settings.put("sasl.mechanism", "PLAIN");
      settings.put(
          "sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required"
              + " username=\"app\" password=\"secret\";");
    }
    return settings;
  }

  static void print(String client, Kind kind, Object detail) {
    System.out.println(
        new Observation(System.currentTimeMillis(), client, kind, detail.toString()));
  }

  static void pause(long timeMs) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeMs);
    while (end - System.nanoTime() > 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
