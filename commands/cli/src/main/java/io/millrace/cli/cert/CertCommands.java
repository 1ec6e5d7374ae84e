package io.millrace.cli.cert;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.init.CaReplacement;
import io.millrace.cli.init.CertRenew;
import io.millrace.cli.init.CertTrust;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace cert`.
public final class CertCommands {
  private CertCommands() {}

  /// `millrace cert`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("cert", "Create certificates without a PKI, and check those in use.")
        .addSubcommand(new CertCreate(console))
        .addSubcommand(new CertList(console))
        .addSubcommand(new CertRevoke(console))
        .addSubcommand(new CertRenew(console))
        .addSubcommand(new CertTrust(console))
        .addSubcommand(CaReplacement.commandLine(console))
        .addSubcommand(new CertShow(console))
        .addSubcommand(new CertCheck(console));
  }
}
