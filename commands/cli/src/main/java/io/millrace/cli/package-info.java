/// The `millrace` command: the entry point, and the list of all commands.
///
/// A command lives in the package of its name: `millrace topic` in `topic`, `millrace group` in
/// `group`. `dev` and `start` are in `node`, `produce` and `consume` in `records`. Logic that needs
/// no options belongs in the modules `toolkit`, `connect` and `demo`.
///
/// | package | what commands share |
/// |---|---|
/// | `command` | help, common options, the output of plans |
/// | `client` | options of commands that talk to a cluster |
/// | `reassign` | plans that move replicas |
/// | `logging` | log lines |
///
/// [Main] loads only the command that the first word names, because a start is counted in
/// milliseconds: `dev` and `start` must not pay for Kafka's clients.
///
/// A command writes through [io.millrace.toolkit.Console] only: results to standard output, all
/// else to standard error. Commands may block, start threads and read the clock.
@NullMarked
package io.millrace.cli;

import org.jspecify.annotations.NullMarked;
