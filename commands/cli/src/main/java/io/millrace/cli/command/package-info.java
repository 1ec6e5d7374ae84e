/// Shared by all commands: help, common options, logging and the output of plans.
@NullMarked
package io.millrace.cli.command;

import org.jspecify.annotations.NullMarked;
