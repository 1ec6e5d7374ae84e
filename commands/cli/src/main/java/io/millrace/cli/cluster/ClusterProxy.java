package io.millrace.cli.cluster;

import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cluster.RegionProxy;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace cluster proxy`.
@Command(
    name = "proxy",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Forward traffic between the regions of a local cluster.")
final class ClusterProxy implements Callable<Integer> {
  @Mixin DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    new RegionProxy().serve(directory.absolute());
    return ExitCode.OK;
  }
}
