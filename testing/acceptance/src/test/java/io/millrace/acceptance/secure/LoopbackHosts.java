package io.millrace.acceptance.secure;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Path;
import java.time.Duration;

/// Runs the manual's commands for clusters of `cluster init`. The host `hN` is the loopback address
/// `127.0.0.1N`, and the functions `push` and `restart` act on a directory and a process.
final class LoopbackHosts implements AutoCloseable {
  private static final int PORTS = 4;
  private static final String FUNCTIONS =
      """
      push() { mkdir -p hosts/$1; install -m 600 "${@:2}" hosts/$1; }
      stop() {
        [ -e $1.pid ] || return 0
        kill -${2:-TERM} $(cat $1.pid) || true
        while ps -o stat= -p $(cat $1.pid) | grep -qv Z; do sleep 0.2; done
        rm $1.pid
      }
      restart() {
        stop $1
        XDG_DATA_HOME=$PWD/state-$1 millrace start -c hosts/$1/server.properties >> $1.log 2>&1 &
        echo $! > $1.pid
      }
      cluster() {
        millrace cluster init --dir "$@" --base-port 9092 --config-dir "$PWD/hosts/{host}" \\
          --set log.dirs="$PWD/data-{host}" --set audit.log.file="$PWD/audit-{host}" \\
          --set metrics.listener={host}:0 --set offsets.topic.num.partitions=3 \\
          --set transaction.state.log.num.partitions=3 --set group.initial.rebalance.delay.ms=0
        for folder in $1/127.*; do push ${folder#*/} $folder/*; restart ${folder#*/}; done
      }
      client() {
        kcat -q -X security.protocol=SSL -X ssl.ca.location=$(dirname $1)/ca.pem \\
          -X ssl.certificate.location=$1 -X ssl.key.location=$1 "${@:2}"
      }
      """;

  private final Path directory = Suite.scratchDirectory("hosts");
  private final int port = FreePorts.chooseRange(PORTS);

  /// @return the standard output
  String run(String script) {
    return attempt(script).expectSuccess().out();
  }

  Program.Ended attempt(String script) {
    return shell(script).within(Await.PATIENCE.plus(Duration.ofMinutes(5))).run();
  }

  Program shell(String script) {
    String local =
        (FUNCTIONS + script)
            .replaceAll("\\bh(\\d)\\b", "127.0.0.1$1")
            .replace("9092", "PORT0")
            .replace("9093", String.valueOf(port + 1))
            .replace("PORT0", String.valueOf(port));
    return Program.ofSystem("bash", "bash", "-ec", local)
        .in(directory)
        .with("PATH", Millrace.launcher().getParent() + ":" + System.getenv("PATH"))
        .with("MILLRACE_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1")
        .with("XDG_CONFIG_HOME", directory + "/config")
        .with("XDG_DATA_HOME", directory + "/share");
  }

  @Override
  public void close() {
    attempt("for file in *.pid; do stop ${file%.pid} KILL; done");
    Suite.delete(directory);
  }
}
